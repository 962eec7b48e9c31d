package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

const (
	// relabelManager owns the label between the two patches of an object.
	relabelManager      = "tazuna-rename"
	maxParallelRelabels = 16
)

// relabel replaces the label of one record by that of another on all its live objects.
func relabel(ctx context.Context, client *cluster.Client, old, next *state.Record) error {
	live, err := inventory.Live(ctx, client, old.Entries)
	if err != nil {
		return err
	}
	failed := make([]error, len(old.Entries))
	var group errgroup.Group
	group.SetLimit(maxParallelRelabels)
	for i, e := range old.Entries {
		group.Go(func() error {
			var unserved *cluster.ErrNoKind
			if err := relabelObject(ctx, client, live[e.Key], old, next); err != nil && !apierrors.IsNotFound(err) && !errors.As(err, &unserved) {
				failed[i] = fmt.Errorf("label %s: %w", e.Key.Ref(), err)
			}
			return nil
		})
	}
	_ = group.Wait() // failed has the errors
	return errors.Join(failed...)
}

// relabelObject patches the label. The server then takes it away from the manager of the applies, so a
// second patch returns it. Without that patch, the next apply adopts the object.
func relabelObject(ctx context.Context, client *cluster.Client, f inventory.Found, old, next *state.Record) error {
	if f.Object == nil || f.Object.GetLabels()[state.PartOfLabel] != old.ApplySetID() {
		return f.Err
	}
	send := func(ops fields.Patch) (*unstructured.Unstructured, error) {
		patch, err := ops.Encode()
		if err != nil {
			return nil, err
		}
		return client.Patch(ctx, f.Mapping, f.Object.GetNamespace(), f.Object.GetName(), types.JSONPatchType, patch, cluster.WriteOptions{Manager: relabelManager})
	}
	path := fields.Pointer("metadata", "labels", state.PartOfLabel)
	written, err := send(fields.Patch{}.Test(path, old.ApplySetID()).Replace(path, next.ApplySetID()))
	if err != nil {
		return err
	}
	if ops := returnLabel(f.Object.GetManagedFields(), written.GetManagedFields(), cmp.Or(old.FieldManager, plan.DefaultFieldManager)); ops != nil {
		_, err = send(ops)
	}
	return err
}

// returnLabel returns the patch that restores the entry of a manager in managedFields, or nil.
func returnLabel(before, after []metav1.ManagedFieldsEntry, manager string) fields.Patch {
	applies := func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == manager && e.Operation == metav1.ManagedFieldsOperationApply && e.Subresource == ""
	}
	at := func(i int) string { return fmt.Sprintf("/metadata/managedFields/%d", i) }
	was, taken := slices.IndexFunc(before, applies), slices.IndexFunc(after, func(e metav1.ManagedFieldsEntry) bool { return e.Manager == relabelManager })
	if was < 0 || taken < 0 {
		return nil
	}
	ops := fields.Patch{}.Test(at(taken), after[taken]).Replace(at(taken), before[was])
	if rest := slices.IndexFunc(after, applies); rest >= 0 {
		ops = ops.Test(at(rest), after[rest]).Remove(at(rest))
	}
	return ops
}
