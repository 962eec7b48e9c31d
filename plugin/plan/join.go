package plan

import (
	"fmt"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// LabelPatch returns the patch that adds the label of a record to a live object. The label then
// belongs to the manager's applies, and all other fields keep their owners. The result is nil if
// the object has an ApplySet label.
func LabelPatch(o *Object, manager, label string) (*Patch, error) {
	if labelsOf(o.Live)[state.PartOfLabel] != "" {
		return nil, nil
	}
	entries, err := compare.Owners(o.Live)
	if err != nil {
		return nil, err
	}
	owned := fieldpath.NewSet(fieldpath.MakePathOrDie("metadata", "labels", state.PartOfLabel))
	raw, err := owned.Union(compare.Ownership{Manager: manager, Entries: entries}.Owned()).ToJSON()
	if err != nil {
		return nil, fmt.Errorf("write the fields that are ours: %w", err)
	}
	out := &Patch{ours: metav1.ManagedFieldsEntry{
		Manager: manager, Operation: metav1.ManagedFieldsOperationApply,
		APIVersion: o.Mapping.GVK.GroupVersion().String(), FieldsType: "FieldsV1", FieldsV1: &metav1.FieldsV1{},
	}}
	out.ours.FieldsV1.SetRawBytes(raw)
	labels := map[string]string{}
	maps.Copy(labels, labelsOf(o.Live))
	labels[state.PartOfLabel] = label
	out.Data, err = encodePatch([]patchStep{
		{Op: "replace", Path: "/metadata/resourceVersion", Value: o.ResourceVersion},
		{Op: "add", Path: "/metadata/labels", Value: labels},
	})
	return out, err
}
