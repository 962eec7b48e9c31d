package wait

import (
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// maxOccupantsNamed limits the warnings for one workload.
const maxOccupantsNamed = 3

// capacityCheck warns if a new workload needs the capacity of a departing one. That one runs until the new one is
// ready, so the run would only wait for its timeout.
type capacityCheck struct {
	listOutgoing func() []*plan.Object
	warned       sets.Set[*subject]
}

func newCapacityCheck(p *plan.Plan) capacityCheck {
	return capacityCheck{listOutgoing: sync.OnceValue(p.ListOutgoing), warned: sets.New[*subject]()}
}

// listOccupants returns the departing workloads that still run while the run waits for a new workload. It
// prefers those that have its images.
func (r capacityCheck) listOccupants(s *subject) []object.Ref {
	o := s.Planned
	isNew := o.Op == plan.OpCreate || o.Past.Awaited
	if !isNew || !kinds.FindWorkload(o.Ref.GroupKind()).RollsOut || r.warned.Has(s) {
		return nil
	}
	var all, similar []object.Ref
	images := kinds.ListImageNames(o.Ref, o.Desired.Body)
	for _, old := range r.listOutgoing() {
		switch {
		case slices.Equal(images, kinds.ListImageNames(old.Ref, old.Live)):
			similar = append(similar, old.Ref)
		case old.Ref.Namespace == o.Ref.Namespace:
			all = append(all, old.Ref)
		}
	}
	if len(similar) > 0 {
		return similar
	}
	return all
}

func (r capacityCheck) nameOccupants(t *step, s *subject) {
	occupants := r.listOccupants(s)
	r.warned.Insert(s)
	for _, old := range occupants[:min(len(occupants), maxOccupantsNamed)] {
		t.note(s, fmt.Sprintf("its Pods have no room, and %s keeps running meanwhile. To stop the old Pods now, run: %s",
			old.Brief(), t.Plan.NewStopCommand(old)))
	}
}
