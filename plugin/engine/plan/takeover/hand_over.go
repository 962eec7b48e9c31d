package takeover

import (
	"bytes"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// HandOver returns the operations of a JSON patch that give the fields of one manager to the applies of
// another. Otherwise the other manager would only share them: its changes would conflict, and it
// couldn't remove a field.
func HandOver(
	entries []metav1.ManagedFieldsEntry, from string, by metav1.ManagedFieldsOperationType, to string,
) (fields.Patch, error) {
	find := func(manager string, by metav1.ManagedFieldsOperationType) int {
		return slices.IndexFunc(entries, func(e metav1.ManagedFieldsEntry) bool {
			return e.Manager == manager && e.Operation == by && e.Subresource == "" && e.FieldsV1 != nil
		})
	}
	at := func(i int) string { return fmt.Sprintf("/metadata/managedFields/%d", i) }
	own := find(from, by)
	other := find(to, metav1.ManagedFieldsOperationApply)
	if own < 0 || own == other {
		return nil, nil
	}
	ops := fields.Patch{}.Test(at(own), entries[own])
	if other < 0 {
		return ops.Replace(at(own)+"/manager", to).Replace(at(own)+"/operation", metav1.ManagedFieldsOperationApply), nil
	}
	a := entries[own].APIVersion
	b := entries[other].APIVersion
	if a != b && by == metav1.ManagedFieldsOperationApply {
		return nil, fmt.Errorf("%s applied it as %s, but %s as %s: apply both with the same version first",
			from, a, to, b)
	}
	both, err := mergeFields(entries[own].FieldsV1, entries[other].FieldsV1)
	if err != nil {
		return nil, err
	}
	return ops.Test(at(other), entries[other]).Replace(at(other)+"/fieldsV1", both).Remove(at(own)), nil
}

func mergeFields(all ...*metav1.FieldsV1) (*metav1.FieldsV1, error) {
	union := fieldpath.NewSet()
	for _, owned := range all {
		set := fieldpath.NewSet()
		if err := set.FromJSON(bytes.NewReader(owned.GetRawBytes())); err != nil {
			return nil, fmt.Errorf("read managedFields: %w", err)
		}
		union = union.Union(set)
	}
	data, err := union.ToJSON()
	return metav1.NewFieldsV1(string(data)), err
}
