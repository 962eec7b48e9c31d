package added

import (
	"slices"
	"strings"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// findExempt returns the paths that rules leave to the cluster.
func findExempt(s Search, live map[string]any) *fields.Tree[bool] {
	desired := s.Desired
	if desired == nil {
		desired = map[string]any{"apiVersion": live["apiVersion"], "kind": live["kind"], "metadata": live["metadata"]} // for the matchers
	}
	rebased := rules.Rebase(s.Rules, s.Schema, desired, live)
	var exempt fields.Tree[bool]
	for _, p := range slices.Concat(rebased.Left, rebased.Copied, rebased.Removed, rules.ExcludedPaths(s.Rules, s.Schema, desired, live)) {
		exempt.Add(p, true)
	}
	return &exempt
}

func isTrue(b bool) bool { return b }

// isBookkeeping reports whether a path is an annotation that a restart or the server writes.
func isBookkeeping(p fieldpath.Path) bool {
	key := nameFromEnd(p, 0)
	return nameFromEnd(p, 1) == "annotations" &&
		(strings.HasSuffix(key, "/restartedAt") || key == "deprecated.daemonset.template.generation")
}
