package plan

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// handOver leaves paths to the cluster. If this tool owns a path, it sends the live value, because
// omitting the field would reset it. Otherwise it omits the field. Neither case counts as a
// difference (docs/concepts.md).
func handOver(body, live map[string]any, own compare.Ownership, paths []fieldpath.Path) map[string]any {
	ours := own.Owned()
	for _, p := range paths {
		l := fields.Lookup(live, p)
		switch {
		case !l.OK:
		case compare.Holds(ours, p):
			body = fields.Set(body, p, l.V)
		default:
			body = fields.Remove(body, p)
		}
	}
	return body
}

// LeavesToCluster reports whether rules or an autoscaler leave fields of the object to
// the cluster.
func (o *Object) LeavesToCluster() bool { return len(o.left) > 0 }

// WithoutLeft returns a body of the object without the fields that are left to the
// cluster. Their live values may be sent, but they are neither shown nor changed, so
// another value doesn't make another plan.
func (o *Object) WithoutLeft(body map[string]any) map[string]any {
	for _, p := range o.left {
		body = fields.Remove(body, p)
	}
	return body
}

// scaled lists the targets of the autoscalers in the input.
func scaled(inputs []Input) map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			if o.Ref().GroupKind() != hpaKind {
				continue
			}
			target, _, _ := unstructured.NestedStringMap(o.Body, "spec", "scaleTargetRef")
			gv, err := schema.ParseGroupVersion(target["apiVersion"])
			if err == nil {
				out[object.Ref{Group: gv.Group, Kind: target["kind"], Namespace: o.Namespace(), Name: target["name"]}] = true
			}
		}
	}
	return out
}

// autoscaled reports whether an autoscaler controls spec.replicas. Either an autoscaler in the
// input targets the object, or kube-controller-manager owns the field through the scale
// subresource.
func autoscaled(own compare.Ownership, named bool) bool {
	if named {
		return true
	}
	for _, e := range own.Entries {
		if e.Author.Subresource == "scale" && e.Author.Manager == "kube-controller-manager" && compare.Holds(e.Fields, replicasPath()) {
			return true
		}
	}
	return false
}

func replicasPath() fieldpath.Path { return fieldpath.MakePathOrDie("spec", "replicas") }

// leftToCluster lists the paths of an object that the cluster decides.
func (p Planner) leftToCluster(w *candidate, ready prepared, own compare.Ownership, byRules []fieldpath.Path) []fieldpath.Path {
	out := byRules
	if fields.Lookup(ready.desired, replicasPath()).OK && autoscaled(own, w.scaled) {
		out = append(out, replicasPath())
		w.out.Notes = append(w.out.Notes, "spec.replicas is left to the autoscaler")
	} else if w.out.Strategy.ReplicasOnCreation != nil {
		out = append(out, replicasPath())
	}
	if !w.out.Mapping.HasStatus() && ready.desired["status"] == nil && compare.Holds(own.Owned(), statusPath()) {
		out = append(out, statusPath()) // leaving it out would erase what controllers wrote
	}
	return out
}

func statusPath() fieldpath.Path { return fieldpath.MakePathOrDie("status") }

// ignoredFields returns the fields that a rule excludes from the comparison and that are unchanged
// in the files since the last apply. differing is the subset with another live value. An update
// keeps that value, because the diff doesn't show the field. The status is written separately.
func (p Planner) ignoredFields(w *candidate, desired, applied, live map[string]any) (unchanged, differing []fieldpath.Path) {
	for _, path := range rules.ExcludedPaths(p.Policy.Rules, w.schema, desired, applied, live) {
		d, a := fields.Lookup(desired, path), fields.Lookup(applied, path)
		if d.OK && a.OK && object.Equal(d.V, a.V) && !fields.Related(path, statusPath()) {
			unchanged = append(unchanged, path)
		}
	}
	if len(unchanged) == 0 {
		return nil, nil
	}
	for _, f := range compare.Bodies(desired, applied, live, w.schema, !object.BuiltIn(w.out.Ref.Group), nil).Findings {
		if f.Live.OK && fields.Within(f.Path, unchanged) {
			differing = append(differing, f.Path)
		}
	}
	return unchanged, differing
}
