package helmcheck

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Manifests are the objects whose kinds Helm looks up in the cluster.
type Manifests struct {
	// Stored are those of the revision that Helm starts from, and Rendered those of the chart's templates.
	Stored, Rendered []object.Object
	// CRDs are those of crds/, which an installation creates before anything else.
	CRDs  []object.Object
	Hooks []plan.HookRun
}

// ListKinds returns each kind with its version once.
func (m Manifests) ListKinds() []schema.GroupVersionKind {
	all := sets.New[schema.GroupVersionKind]()
	for _, o := range slices.Concat(m.Stored, m.Rendered) {
		all.Insert(o.GVK())
	}
	for _, h := range m.Hooks {
		all.Insert(h.Object.GVK())
	}
	return all.UnsortedList()
}

// CheckAPIs reports the objects whose kinds the cluster doesn't serve when Helm needs them. unserved describes the
// cluster before the run.
func (m Manifests) CheckAPIs(unserved sets.Set[schema.GroupVersionKind]) (failures []Failure) {
	for _, o := range m.Stored {
		if unserved.Has(o.GVK()) {
			failures = append(failures, Failure{
				Object: o.Ref(),
				Cause:  "the stored release has " + describeUnserved(o),
				Remedy: "Serve that version until the upgrade, or replace it in the stored release, for example with Helm's plugin mapkubeapis",
			})
		}
	}
	unserved = withoutDefined(unserved, m.CRDs...)
	afterTemplates := withoutDefined(unserved, m.Rendered...)
	for _, o := range m.Rendered {
		if !unserved.Has(o.GVK()) {
			continue
		}
		f := Failure{Object: o.Ref(), Cause: "the chart has " + describeUnserved(o)}
		if !afterTemplates.Has(o.GVK()) {
			f.Remedy = "Helm looks up all kinds before it writes the chart's CRD, so deploy that CRD first"
		}
		failures = append(failures, f)
	}
	for _, h := range m.Hooks {
		kind := h.Object.GVK()
		if unserved.Has(kind) && (h.IsEarly() || afterTemplates.Has(kind)) {
			failures = append(failures, m.describeUnservedHook(h))
		}
		unserved = withoutDefined(unserved, h.Object)
	}
	return failures
}

func (m Manifests) describeUnservedHook(h plan.HookRun) Failure {
	f := Failure{Object: h.Name(), Cause: "the hook has " + describeUnserved(h.Object), FlagRemedy: noHooksRemedy}
	if !h.IsEarly() {
		f.Unless = "unless the release installs that API in time"
	}
	return f
}

func describeUnserved(o object.Object) string {
	return "the API version " + o.GVK().GroupVersion().String() + ", in which the cluster doesn't serve the kind " + o.GVK().Kind
}

// withoutDefined returns the kinds that no CRD among the objects serves.
func withoutDefined(all sets.Set[schema.GroupVersionKind], objects ...object.Object) sets.Set[schema.GroupVersionKind] {
	rest := all.Clone()
	for _, o := range objects {
		if kinds.IsDefinition(o.Ref()) {
			rest.Delete(kinds.ListServedKinds(o.Body)...)
		}
	}
	return rest
}
