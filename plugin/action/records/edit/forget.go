package edit

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Forget removes entries from a record, and the label of the record from their live objects. It
// deletes no object. If heir isn't empty, that field manager gets the applied fields. If an object
// can't be written, its entry is kept.
func Forget(
	ctx context.Context,
	lookup *records.Lookup,
	rec *state.Record,
	entries []state.Entry,
	live map[state.Key]inventory.Found,
	heir string,
) error {
	return Rewrite(ctx, lookup, rec, "state forget", func(s *state.Session) error {
		u := untracking{label: rec.ApplySetID(), manager: cmp.Or(rec.FieldManager, "tazuna"), heir: heir}
		var failed []error
		for _, e := range entries {
			if len(rec.FindEnvironments(e.Key.Ref())) > 1 { // another environment has the same label
				s.Removed(e.Key)
				continue
			}
			if err := u.write(ctx, lookup.Client, live[e.Key]); err != nil {
				failed = append(failed, fmt.Errorf("%s stays in the record: %w", e.Key.Ref(), err))
				continue
			}
			s.Removed(e.Key)
		}
		return errors.Join(failed...)
	})
}

// untracking removes the label of a record from objects. If heir isn't empty, it also hands the
// fields of manager over to heir.
type untracking struct{ label, manager, heir string }

// write changes a live object. It ignores an object that was recreated in the meantime, or that
// another record has taken over.
func (u untracking) write(ctx context.Context, client *cluster.Client, f inventory.Found) error {
	if f.Object == nil {
		if u.heir != "" {
			return f.Err // the fields of an unreadable object can't be handed over
		}
		return nil
	}
	label := f.Object.GetLabels()[state.PartOfLabel]
	if label != "" && label != u.label {
		return nil
	}
	patch, err := u.patch(f.Object)
	if err != nil {
		return err
	}
	if patch == nil {
		return nil
	}
	namespace := f.Object.GetNamespace()
	name := f.Object.GetName()
	_, err = client.Patch(ctx, f.Mapping, namespace, name, types.JSONPatchType, patch, cluster.WriteOptions{Manager: "tazuna"})
	if err == nil || apierrors.IsNotFound(err) {
		return nil
	}
	now, readErr := client.Get(ctx, f.Mapping, namespace, name)
	hasChanged := readErr == nil && (now.GetUID() != f.Object.GetUID() || now.GetLabels()[state.PartOfLabel] != label)
	if apierrors.IsNotFound(readErr) || hasChanged {
		return nil // a test in the patch failed because the object or its label has changed
	}
	return err
}

// patch returns the JSON patch for a live object, or nil if there is nothing to write.
func (u untracking) patch(live *unstructured.Unstructured) ([]byte, error) {
	var ops fields.Patch
	if u.heir != "" {
		var err error
		ops, err = takeover.HandOver(live.GetManagedFields(), u.manager, metav1.ManagedFieldsOperationApply, u.heir)
		if err != nil {
			return nil, err
		}
	}
	label := live.GetLabels()[state.PartOfLabel]
	if label != "" {
		path := fields.Pointer("metadata", "labels", state.PartOfLabel)
		ops = ops.Test(path, label).Remove(path)
	}
	if len(ops) == 0 {
		return nil, nil
	}
	return fields.Patch{}.Test("/metadata/uid", string(live.GetUID())).Concat(ops).Encode()
}
