package apply

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Holders maps objects to the manifests outside the run that currently record them. An object that
// isn't in the map is in no other record.
type Holders func(ctx context.Context) (map[object.Ref]string, error)

// maxHoldersAge is how long the result of Holders is cached.
const maxHoldersAge = time.Second

// otherRecords reads the other records right before each deletion, because another manifest may
// have taken the object over since the plan was made. That manifest first records the object and
// then writes its label. So the answer has to be newer than the version of the object that the
// deletion requires.
type otherRecords struct {
	ask   Holders
	clock clock.Clock

	mu sync.Mutex
	// asked and answered are the start and the end of the last request. Its age counts from the end, so that a
	// slow server isn't asked again for each object.
	asked, answered time.Time
	found           map[object.Ref]string
	err             error
}

// findManifest finds the manifest that lists an object. The result is newer than read, the time when the
// object was read. Pass zero for an object that was read before the run.
func (o *otherRecords) findManifest(ctx context.Context, ref object.Ref, read time.Time) (string, error) {
	if o.ask == nil {
		return "", nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	now := o.clock.Now()
	if o.found == nil || !o.asked.After(read) || now.Sub(o.answered) > maxHoldersAge {
		o.asked = now
		o.found, o.err = o.ask(ctx)
		o.answered = o.clock.Now()
	}
	return o.found[ref], o.err
}

// keepIfRecordedElsewhere keeps an object that another record lists. read is when the version that the deletion
// requires was read.
func (a attempt) keepIfRecordedElsewhere(read time.Time) (*prune.Kept, error) {
	filter := prune.OtherRecord{ClaimedBy: func(c prune.Candidate) (string, error) {
		return a.others.findManifest(a.requests, c.Ref, read)
	}}
	kept := prune.First([]prune.Filter{filter}, a.entries.newCandidate(a.planned))
	if kept != nil && errors.Is(context.Cause(a.requests), errStopped) {
		return nil, errStopped
	}
	return kept, nil
}

// requiredVersion returns the version that a write requires. An object that returns to a record may still
// have its label. Its adoption would then keep the version, and a deletion in flight would
// succeed. So rejoin first removes the label, and the write adds it again.
func (a attempt) requiredVersion(o *plan.Object) (version string, err error) {
	label := applySetID(o.Live)
	if o.Op != plan.OpAdopt || label == "" || label != applySetID(o.Request.Send) {
		return o.ResourceVersion, nil
	}
	patch := fmt.Appendf(nil, `{"metadata":{"resourceVersion":%q,"labels":{%q:null}}}`,
		o.ResourceVersion, state.PartOfLabel)
	u, err := a.exec.Client.Patch(a.requests, o.Mapping, o.Ref.Namespace, o.Ref.Name, types.MergePatchType, patch,
		cluster.WriteOptions{Manager: a.exec.Policy.FieldManager})
	if err != nil {
		return "", err
	}
	return u.GetResourceVersion(), nil
}
