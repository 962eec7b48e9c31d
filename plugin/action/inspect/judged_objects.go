package inspect

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// judgementAge is how long the judgement of a ready object is reused. Its autoscaler or its class may change without it.
const judgementAge = time.Minute

// judgedObject has the facts of a status that one version of a live object decides.
type judgedObject struct {
	inventory.ObjectStatus
	record *state.Record
	live   *unstructured.Unstructured
	at     time.Time

	// command prints the status of this object alone.
	command string
	steps   []string
	images  liveImages
	scaled  string
	stopped int
	// added has the fields that were added by hand, unless addedErr is set.
	added    []report.AddedField
	addedErr error
}

func (o judgedObject) isValidFor(rec *state.Record, live inventory.Found, now time.Time) bool {
	isSame := o.record == rec && o.live == live.Object && live.Err == nil
	isSettled := o.Status == inventory.Ready && o.addedErr == nil && o.scaled == "" // an autoscaler reports its count later
	return isSame && isSettled && now.Sub(o.at) < judgementAge
}

// judgeObjects returns a result for each entry. A watch calls it at each event, so it only judges what has changed.
func (r *Set) judgeObjects(
	ctx context.Context, reader *pods.Reader, rec *state.Record, live map[state.Key]inventory.Found,
) []judgedObject {
	now := r.Loader.Clock.Now()
	all := make([]judgedObject, len(rec.Entries))
	r.judgedMu.Lock()
	copy(all, r.judged[rec.Address()])
	r.judgedMu.Unlock()

	var positions []int
	var due []state.Entry
	for i, e := range rec.Entries {
		if !all[i].isValidFor(rec, live[e.Key], now) {
			positions = append(positions, i)
			due = append(due, e)
		}
	}
	comparison := r.newComparison(rec)
	scaled := comparison.FindScaled(ctx, reader, rec.WithEntries(due), live)
	for i, e := range due {
		found := live[e.Key]
		o := judgedObject{record: rec, live: found.Object, at: now, scaled: scaled[e.Key], steps: cause.Steps(found.Object)}
		o.ObjectStatus = inventory.Judge(e, found, r.newJudge(ctx, reader, found))
		o.command = r.Target(rec.Address()).ObjectCommand("status", e.Key.Kind, e.Key.Namespace, e.Key.Name)
		o.Reason = mask.ScrubValue(comparison.Masker, o.Reason)
		o.images = r.findLiveImages(comparison.Masker, e, found.Object)
		if r.pod == nil {
			o.stopped = comparison.CountStopped(e, found.Object)
			o.added, o.addedErr = comparison.FindAdded(ctx, rec, e, found)
		}
		all[positions[i]] = o
	}

	r.judgedMu.Lock()
	defer r.judgedMu.Unlock()
	r.judged[rec.Address()] = all
	return all
}

func (r *Set) newJudge(ctx context.Context, classes *pods.Reader, found inventory.Found) rules.Judge {
	judge := rules.Judge{WaitRules: r.Rules.WaitRules}
	if found.Object != nil {
		judge.Binding = classes.FindBinding(ctx, found.Object.Object)
	}
	return judge
}
