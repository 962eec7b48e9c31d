package run

import (
	"cmp"
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// withoutExisting returns the results without the IfMissing objects that exist. Namespaces in the record of the
// manifest stay, and so do those that have outlived an earlier installation.
func withoutExisting(
	ctx context.Context, client *cluster.Client, results []builder.Result, records map[string]*state.Record,
) ([]builder.Result, error) {
	for i := range results {
		r := &results[i]
		var kept []object.Object
		for _, o := range r.Objects {
			rec := records[r.Manifest]
			if kinds.IsDefinition(o.Ref()) { // even the manifest that has created it doesn't update it
				rec = nil
			}
			if o.IfMissing && !isRecorded(rec, o.Ref()) {
				isTaken, err := isOfOthers(ctx, client, o, rec)
				if err != nil {
					return nil, err
				}
				if isTaken {
					continue
				}
			}
			kept = append(kept, o)
		}
		r.Objects = kept
	}
	return results, nil
}

func isRecorded(rec *state.Record, ref object.Ref) bool {
	if rec == nil {
		return false
	}
	_, found := rec.Find(ref)
	return found
}

// isOfOthers reports whether the cluster has an object that a record of this name hasn't created. A user who
// may not read it could not create it either, so it counts as such an object. rec may be nil.
func isOfOthers(ctx context.Context, client *cluster.Client, o object.Object, rec *state.Record) (bool, error) {
	gvk := o.GVK()
	found, err := client.Lookup(ctx, gvk.GroupVersion().String(), gvk.Kind, o.Namespace(), o.Name())
	if apierrors.IsForbidden(err) {
		return true, nil
	}
	live := unstructured.Unstructured{Object: found}
	isBare := len(live.GetAnnotations()) == 0 && len(live.GetLabels()) <= 2 // the label of the record, and that with its name
	hasOutlived := rec != nil && isBare && live.GetLabels()[state.PartOfLabel] == rec.ApplySetID()
	return len(found) > 0 && !hasOutlived, err
}

// listNamespacesToRecord returns the created Namespaces of a manifest for its record. The result isn't nil.
func listNamespacesToRecord(in planner.Input, prunes bool) []state.CreatedNamespace {
	all := []state.CreatedNamespace{}
	inFiles := sets.New[object.Ref]()
	for _, o := range in.Objects {
		if o.IfMissing && !kinds.IsDefinition(o.Ref()) {
			all = append(all, state.CreatedNamespace{Name: o.Name()})
		}
		if o.Ref().Kind == kinds.Namespace.Kind {
			inFiles.Insert(o.Ref())
		}
	}
	for _, n := range in.ListCreatedNamespaces() {
		ref := object.Ref{Kind: "Namespace", Name: n.Name}
		if inFiles.Has(ref) || !isRecorded(in.Record, ref) {
			continue
		}
		if prunes {
			n = deletion.WithRemnants(n, in.Record)
		}
		all = append(all, n)
	}
	return all
}

// findCreatedNamespaces finds the Namespaces of createNamespace in a record of formats 1 to 4: those of a
// release that have nothing but a name.
func findCreatedNamespaces(rec *state.Record) (found []object.Ref) {
	if rec == nil {
		return nil
	}
	for _, r := range rec.Renderings {
		ref := object.Ref{Kind: "Namespace", Name: cmp.Or(r.Namespace, rec.DefaultNamespace)}
		e, _ := rec.Find(ref)
		if len(fields.MapAt(e.LastApplied(), "metadata")) == 1 {
			found = append(found, ref)
		}
	}
	return found
}
