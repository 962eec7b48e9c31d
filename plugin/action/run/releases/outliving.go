package releases

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

// The created Namespace and the CRDs of crds/ come with a release, and outlive it. prune.Outlives keeps them
// from deletion.

// KeepOutliving keeps such recorded objects while the releases of a manifest need them.
func KeepOutliving(in *planner.Input, releases []builder.Release) {
	keep := func(ref object.Ref) {
		if !slices.ContainsFunc(in.Objects, func(o object.Object) bool { return o.Ref() == ref }) {
			in.Kept = append(in.Kept, ref)
		}
	}
	for _, name := range in.ChartDefinitions {
		mayNeed := func(r builder.Release) bool { return r.SkipsCRDs || slices.Contains(r.Definitions, name) }
		if slices.ContainsFunc(releases, mayNeed) {
			keep(kinds.NewDefinitionRef(name))
		}
	}
	for _, n := range in.ListCreatedNamespaces() {
		hasObject := slices.ContainsFunc(in.Objects, func(o object.Object) bool { return o.Namespace() == n.Name })
		hasRelease := slices.ContainsFunc(releases, func(r builder.Release) bool {
			return newKey(r).Namespace == n.Name
		})
		if hasObject || hasRelease {
			keep(object.Ref{Kind: "Namespace", Name: n.Name})
		}
	}
}

// ListChartDefinitions returns the names of the CRDs that come from crds/, or that came from there and are
// still recorded. The result isn't nil.
func ListChartDefinitions(in planner.Input, releases []builder.Release) []string {
	names := sets.New[string]()
	skipsCRDs := false
	for _, r := range releases {
		names.Insert(r.Definitions...)
		skipsCRDs = skipsCRDs || r.SkipsCRDs
	}
	mayBeAny := skipsCRDs && len(in.Record.ChartDefinitions) == 0 // formats 1 to 4 don't store them
	for _, e := range in.Record.Entries {
		ref := e.Key.Ref()
		if !kinds.IsDefinition(ref) || (!mayBeAny && !slices.Contains(in.Record.ChartDefinitions, ref.Name)) {
			continue
		}
		if !slices.ContainsFunc(releases, func(r builder.Release) bool { return HasObject(r, ref) }) { // it may have moved to the templates
			names.Insert(ref.Name)
		}
	}
	return sets.List(names)
}
