package planner

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

func isSelector(s *subject, m grownMap) bool {
	return s.Ref.GroupKind() == kinds.Service && m.path.Equals(fieldpath.MakePathOrDie("spec", "selector"))
}

// pinsToNoPod reports whether a Service would select no Pod after the run with the added keys, and some
// without them.
func pinsToNoPod(ctx context.Context, s *subject, m grownMap) (bool, error) {
	if !isSelector(s, m) {
		return false, nil
	}
	own := kinds.ReadLabels(fields.MapAt(s.comparison.desired, "spec", "selector"))
	selected, err := predictPodLabels(ctx, s, own.AsSelectorPreValidated(), kinds.ReadLabels(m.added))
	if err != nil {
		return false, err
	}
	isPinned := kinds.ReadLabels(m.added).AsSelectorPreValidated()
	return len(selected) > 0 &&
		!slices.ContainsFunc(selected, func(pod labels.Set) bool { return isPinned.Matches(pod) }), nil
}

// predictPodLabels returns the labels of the Pods that a selector matches after the run: the live Pods whose
// owner isn't pruned, and the templates of the desired workloads.
func predictPodLabels(
	ctx context.Context, s *subject, selector labels.Selector, added labels.Set,
) (all []labels.Set, _ error) {
	live, err := s.run.pods.List(ctx, s.Ref.Namespace, "")
	if err != nil {
		return nil, err
	}
	isPruned := func(ref object.Ref, _ labels.Set) bool { return s.run.pruned[ref] }
	for _, pod := range live {
		if kinds.HasEnded(pod.Object) || !selector.Matches(labels.Set(pod.GetLabels())) {
			continue
		}
		if len(s.run.pruned) > 0 {
			owners, err := s.run.pods.FindChain(ctx, object.RefOf(pod.Object), pod, isPruned)
			if err != nil {
				return nil, err
			}
			if owners != nil {
				continue
			}
		}
		all = append(all, pod.GetLabels())
	}
	for _, o := range s.run.workloads[s.Ref.Namespace] {
		template := kinds.ReadLabels(fields.MapAt(kinds.Template(o.Ref(), o.Body), "metadata", "labels"))
		if kinds.FindWorkload(o.Ref().GroupKind()).IsPromoted { // its controller keeps the added keys up to date
			template = labels.Merge(added, template)
		}
		if selector.Matches(template) && object.Field(o.Body, "spec", "replicas") != int64(0) {
			all = append(all, template)
		}
	}
	return all, nil
}

// indexWorkloads returns the desired workloads that keep Pods running, by namespace.
func indexWorkloads(inputs []Input) map[string][]object.Object {
	index := map[string][]object.Object{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			ref := o.Ref()
			if !in.Unselected && kinds.FindWorkload(ref.GroupKind()).RollsOut {
				index[ref.Namespace] = append(index[ref.Namespace], o)
			}
		}
	}
	return index
}

// findPruned returns the objects that the run means to delete. A guard may still keep them.
func findPruned(removed []*removedEntry) map[object.Ref]bool {
	pruned := map[object.Ref]bool{}
	for _, e := range removed {
		if e.isPruned && e.movedTo == "" && kinds.MayOwnPods(e.ref) {
			pruned[e.ref] = true
		}
	}
	return pruned
}
