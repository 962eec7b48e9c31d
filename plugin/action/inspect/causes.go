package inspect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/owned"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// maxCauses limits the number of objects for which a status searches the cause.
	maxCauses = 50
	// causeAge is how long a cause is reused. Pods and events change without their workload.
	causeAge = 5 * time.Second
)

// foundCause is a masked cause with the version of its object and the time of the search.
type foundCause struct {
	cause.Cause
	version string
	at      time.Time
}

// findCauses updates the causes of the objects that aren't ready.
func (r *Set) findCauses(ctx context.Context, l statusReader, objects []*facts.ObjectStatus) {
	known := r.causes
	now := r.Loader.Clock.Now()
	r.causes = map[state.Key]*foundCause{}
	var due []*facts.ObjectStatus
	for _, o := range objects {
		u := o.Live
		c := known[o.Key]
		if o.Status != inventory.NotReady || u == nil {
			continue
		}
		if !kinds.IsBuiltIn(o.Key.Group) || o.Key.Kind == kinds.Pod.Kind {
			o.Reason = l.scrubReason(o.Reason)
		}
		switch {
		case len(r.causes) >= maxCauses:
			c = &foundCause{Cause: cause.Cause{Brief: []string{"status KIND/NAME shows the cause"}}}
		case c == nil || c.version != u.GetResourceVersion() || now.Sub(c.at) >= causeAge:
			c = &foundCause{version: u.GetResourceVersion(), at: now}
			due = append(due, o)
		}
		r.causes[o.Key] = c
	}
	found := cluster.Map(due, func(o *facts.ObjectStatus) cause.Cause {
		finder, err := l.newFinder()
		if err != nil {
			return cause.Cause{Brief: []string{"the cause can't be masked: " + err.Error()}}
		}
		return finder.Find(ctx, o.Live, o.Reason)
	})
	for i, o := range due {
		r.causes[o.Key].Cause = found[i]
	}
}

// scrubReason masks the message of an operator, which may quote any Secret that it reads, or the values of a Pod.
func (l statusReader) scrubReason(reason string) string {
	finder, err := l.newFinder()
	if err != nil {
		return mask.Hidden
	}
	return finder.Logs.Scrub(reason)
}

// newFinder returns a Finder that hides the secret values of all recorded objects that the user may read.
func (r *Set) newFinder(ctx context.Context, reader *pods.Reader, search owned.Search) (cause.Finder, error) {
	masker := r.Loader.Masker(false).WithRules(rules.MaskRules(&r.Rules))
	masker = masker.WithSecrets(r.Secrets())
	records := slices.Collect(maps.Values(r.lastRead))
	entries := slice.Filter(listEntries(records), inventory.HasHashedValues)
	live, err := inventory.Live(ctx, r.Client, entries, records...)
	var bodies []map[string]any
	for _, e := range entries {
		u := live[e.Key].Object
		if u != nil {
			masker = masker.WithRules(e.MaskRules())
			bodies = append(bodies, u.Object)
		}
	}
	logs := podlog.NewReader(r.Client, masker.With(bodies...))
	return cause.Finder{Pods: reader, Logs: logs, ShowsLogs: r.Logs, OmitsLogTail: r.OmitsLogTail, Owned: search}, err
}

// describeState counts the Pods of a Deployment that lacks ready ones, as the reasons of other workloads
// do. Its own reason names a step of the rollout, such as "Updated: 1/2".
func describeState(live *unstructured.Unstructured, v facts.ObjectStatus) string {
	desired, _, _ := unstructured.NestedInt64(live.Object, "spec", "replicas")
	ready, _, _ := unstructured.NestedInt64(live.Object, "status", "readyReplicas")
	isDeployment := live.GroupVersionKind().GroupKind().String() == "Deployment.apps"
	if !isDeployment || ready >= desired || v.Failed || live.GetDeletionTimestamp() != nil {
		return v.Reason
	}
	return fmt.Sprintf("%d of %d Pods ready", ready, desired)
}

// explainObject adds the steps of an object, its cause and the advice. c may be nil.
func explainObject(o *facts.ObjectStatus, steps []string, c *foundCause, commands cause.Commands, remedies facts.Remedies) {
	const exists = "exists"
	names := append([]string{"recorded", exists}, steps...)
	advice := cause.Advice{Next: "nothing to do"}
	switch {
	case len(o.Warnings) > 0:
		advice.Next = o.Warnings[0].Next
	case o.Status == inventory.Missing, o.Failed && o.Live == nil:
		advice = cause.Advice{
			Step:   exists,
			Failed: true,
			Next:   remedies.ForMissing,
		}
	case o.Status == inventory.Unknown:
		advice = cause.Advice{
			Step:   exists,
			Failed: true,
			Next:   "fix this error. For the required permissions, see " + manual.RBAC,
		}
	case c != nil:
		o.Cause = c.Brief
		o.Details = c.Details
		advice = c.Advise(commands)
		o.HasCause = c.IsKnown() && slices.Contains(c.Brief, c.Headline) // the reason of a bare Pod may have it
		o.Observations = c.Observations
		o.Since = c.Since(o.Live)
		o.Summary = c.Summarize(describeState(o.Live, *o))
		if c.Summary == nil {
			o.Summary = append(o.Summary, c.Brief...)
		}
		advice.Failed = advice.Failed || o.Failed
		o.Failed = advice.Failed
	}
	if !slices.Contains(names, advice.Step) { // no Pod has shown the steps in between
		names = slices.Delete(names, 2, len(names)-1)
		if c != nil {
			advice.Step = names[2]
		}
	}
	o.Next = cmp.Or(advice.Next, o.Command)
	rest := "done"
	for _, name := range names {
		step := readiness.Step{Name: name, State: rest}
		if name == advice.Step {
			step.State = "underway"
			rest = "waiting"
			if advice.Failed {
				step.State = "failed"
			}
		}
		o.Steps = append(o.Steps, step)
	}
}
