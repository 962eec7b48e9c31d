package apply

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// isUndoneIn reports whether a later version of a workload no longer has the Pod template that the run
// waits for. Its earlier Pods are ready then, so its readiness says nothing about the run.
func (r *run) isUndoneIn(o *plan.Object, written, now *unstructured.Unstructured) bool {
	rollsOut := kinds.FindWorkload(o.Ref.GroupKind()).RollsOut
	if written == nil || !rollsOut || now.GetGeneration() == written.GetGeneration() {
		return false
	}
	if o.Awaited && !o.RestartsPods() { // an earlier run has changed the template, so the earlier values are unknown
		return hasOtherImage(o.Ref, written.Object, now.Object)
	}
	var finder fields.Finder
	return slices.ContainsFunc(o.Differences, func(d plan.Difference) bool {
		if !d.RestartsPods || r.isSetByController(d) {
			return false
		}
		earlier := finder.Lookup(o.Live, d.At).V
		return !object.Equal(earlier, finder.Lookup(written.Object, d.At).V) &&
			object.Equal(earlier, finder.Lookup(now.Object, d.At).V)
	})
}

// isSetByController reports whether a program has set the earlier value. It sets that value again after every run.
func (r *run) isSetByController(d plan.Difference) bool {
	isProgram := func(a compare.Author) bool { return !r.plan.Rules.IsByHand(a.Manager, a.Operation) }
	return d.Verdict == plan.VerdictServer || (d.IsForeign() && slices.ContainsFunc(d.Authors, isProgram))
}

func hasOtherImage(ref object.Ref, before, now map[string]any) bool {
	images := map[string]string{}
	for _, container := range kinds.Containers(kinds.PodSpec(ref, before)) {
		images[fields.TextAt(container, "name")] = fields.TextAt(container, "image")
	}
	return slices.ContainsFunc(kinds.Containers(kinds.PodSpec(ref, now)), func(container map[string]any) bool {
		image, wasThere := images[fields.TextAt(container, "name")]
		return wasThere && image != fields.TextAt(container, "image")
	})
}

// failUndone fails a workload that another user has rolled back.
func (r *run) failUndone(n *node) {
	n.isUndone = true
	r.fail(n, explanation{reason: "another user rolled back its Pod template while the run waited, so the new version isn't live"})
}
