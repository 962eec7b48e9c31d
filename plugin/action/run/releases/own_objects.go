package releases

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Owns implements builder.History. Helm marks neither hooks, nor the CRDs of crds/, nor the Namespace that it creates.
func (h history) Owns(release helm.Key, live map[string]any) bool {
	rec := h.set.Records[h.manifest]
	if rec == nil {
		return false
	}
	u := &unstructured.Unstructured{Object: live}
	ref := object.RefOf(live)
	entry, isListed := rec.Find(ref)
	partOf := u.GetLabels()[state.PartOfLabel]
	switch {
	case kinds.IsDefinition(ref) && (!isListed || slices.Contains(rec.ChartDefinitions, ref.Name)):
		return false
	case ref.Kind == kinds.Namespace.Kind && (!isListed || rec.HasCreated(ref.Name)):
		return false
	case isOfOtherRelease(rec, release, u):
		return false
	case partOf != "" && partOf == rec.ApplySetID(): // also an object that a keep mark has kept
		return true
	}
	return entry.ContentHash != "" && (entry.UID == "" || entry.UID == string(u.GetUID()))
}

// HasWritten implements builder.History.
func (h history) HasWritten(release helm.Key, live map[string]any) bool {
	isHook := fields.TextAt(live, "metadata", "annotations", helm.HookOfAnnotation) == h.manifest+"/"+release.Name
	return isHook || helm.FindRelease(live) == release || plan.IsKeptFor(live, h.manifest) || h.Owns(release, live)
}

// FindApplied implements builder.History.
func (h history) FindApplied(ref object.Ref) map[string]any {
	rec := h.set.Records[h.manifest]
	if rec == nil {
		return nil
	}
	entry, _ := rec.Find(ref)
	return entry.LastApplied()
}

// ListWorkloads implements builder.History.
func (h history) ListWorkloads(release helm.Key) (refs []object.Ref) {
	rec := h.set.Records[h.manifest]
	if rec == nil || len(rec.Renderings) != 1 || rec.Renderings[0].Release != release.Name {
		return nil
	}
	for _, e := range rec.Entries {
		if kinds.IsWorkload(e.Key.Ref()) {
			refs = append(refs, e.Key.Ref())
		}
	}
	return refs
}

// isOfOtherRelease tells the releases of one helmfile apart. The record doesn't, so it relies on the usual
// labels, and then on the namespace.
func isOfOtherRelease(rec *state.Record, own helm.Key, u *unstructured.Unstructured) bool {
	name := cmp.Or(u.GetLabels()["app.kubernetes.io/instance"], u.GetLabels()["release"])
	return slices.ContainsFunc(rec.Renderings, func(r state.Rendering) bool {
		other := helm.Key{Name: r.Release, Namespace: cmp.Or(r.Namespace, rec.DefaultNamespace)}
		isNamed := name == other.Name && name != own.Name
		isInNamespace := u.GetNamespace() == other.Namespace && other.Namespace != own.Namespace
		return len(rec.Renderings) > 1 && (isNamed || isInNamespace)
	})
}
