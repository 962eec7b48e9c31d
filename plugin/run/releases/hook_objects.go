package releases

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// ListHookObjects returns the objects that the hooks around a plan create.
func (s Set) ListHookObjects(current *plan.Plan) map[object.Ref]map[string]any {
	out := map[object.Ref]map[string]any{}
	for _, r := range s.ToHook(current) {
		result, _ := s.findResult(r.manifest)
		maps.Copy(out, r.ListHookObjects(cmp.Or(result.DefaultNamespace, r.RunNamespace)))
	}
	return out
}

// ListHookObjects returns the objects of the hooks that run. namespace is that of objects without one.
func (r Hooked) ListHookObjects(namespace string) map[object.Ref]map[string]any {
	out := map[object.Ref]map[string]any{}
	for _, h := range slices.Concat(r.hooksAt(r.before), r.hooksAt(r.after)) {
		ref := hookRef(h, namespace)
		if strings.HasPrefix(ref.Kind, "ClusterRole") {
			ref.Namespace = ""
		}
		out[ref] = h.Object.Body
	}
	return out
}

// VisitHooks calls a function once for each hook that the releases run, until it fails.
func VisitHooks(hooked []Hooked, visit func(manifest, release string, h helm.Hook) error) error {
	for _, r := range hooked {
		for _, h := range r.Hooks {
			if !h.On(r.before) && !h.On(r.after) {
				continue
			}
			if err := visit(r.manifest, r.Name, h); err != nil {
				return err
			}
		}
	}
	return nil
}
