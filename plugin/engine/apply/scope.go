package apply

import (
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// scope is what a run shares with its parts and its attempts. Any goroutine may use it, but of the loop only Post.
type scope struct {
	exec  *Executor
	plan  *plan.Plan
	clock clock.Clock
	loop  *loop

	definitions map[schema.GroupKind]*plan.Object // CRDs of the plan
	namespaces  map[string]bool                   // Namespaces of the plan
	entries     entryBuilder
	others      *otherRecords
	texts       *explainer
	stopping    atomic.Bool // no write may start
}

func newScope(e *Executor, p *plan.Plan) *scope {
	s := &scope{
		exec:        e,
		plan:        p,
		clock:       e.Clock,
		definitions: map[schema.GroupKind]*plan.Object{},
		namespaces:  map[string]bool{},
		entries:     newEntryBuilder(e, p),
		texts:       newExplainer(e, p),
	}
	if s.clock == nil {
		s.clock = clock.RealClock{}
	}
	s.loop = newLoop(s.clock)
	s.others = &otherRecords{ask: e.Holders, clock: s.clock}
	s.indexPlan()
	return s
}

// indexPlan notes the Namespaces and kinds that the plan creates. A request that fails because they
// are still missing is retried.
func (s *scope) indexPlan() {
	for _, o := range s.plan.Objects {
		switch {
		case o.IsRemovedFromFiles():
		case o.Ref.GroupKind() == kinds.Namespace:
			s.namespaces[o.Ref.Name] = true
		case kinds.IsDefinition(o.Ref):
			gk := kinds.ReadDefinition(o.Desired.Body).GroupKind
			_, twice := s.definitions[gk]
			if gk.Kind != "" && !twice {
				s.definitions[gk] = o
			}
		}
	}
}
