package cluster

import (
	"context"
	"encoding/json"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// DeleteOptions are the options of a deletion.
type DeleteOptions struct {
	// UID and ResourceVersion are preconditions. If the live object has other values,
	// the error is a conflict.
	UID             types.UID
	ResourceVersion string
	// Propagation is Background, Foreground or Orphan. If it is empty, the server uses
	// its default.
	Propagation metav1.DeletionPropagation
	DryRun      bool
}

// Delete requests the deletion of an object. Finalizers can delay it. If the object doesn't exist,
// apierrors.IsNotFound recognises the error. After a lost connection Delete succeeds if the object
// is deleted, is being deleted, or was recreated with another UID.
func (c *Client) Delete(ctx context.Context, m Mapping, namespace, name string, o DeleteOptions) error {
	_, err := c.Remove(ctx, m, namespace, name, o)
	return err
}

// Remove does the same as Delete. deleted is true if the server's answer proves that the object
// with o.UID no longer exists. If deleted is false, the object may or may not exist.
func (c *Client) Remove(
	ctx context.Context, m Mapping, namespace, name string, o DeleteOptions,
) (deleted bool, err error) {
	r := c.newRequest(verbDelete, m, namespace, name, "")
	if err := validTarget(m, namespace, name); err != nil {
		return false, r.fail(err)
	}
	data, err := object.EncodeJSON(o.body())
	if err != nil {
		return false, r.fail(err)
	}
	r.body = data
	r.contentType = mediaJSON
	r.dryRun = o.DryRun
	if o.DryRun {
		r.query.Set("dryRun", "All")
	}
	answer, err := c.do(ctx, r, c.settleDelete(m, r, o))
	return err == nil && !o.DryRun && confirmsDeletion(answer, m, o.UID), err
}

// confirmsDeletion reports whether the answer to a deletion proves that the object no longer
// exists. The answer is a Status with the UID of the deleted object. For some kinds, it
// is the object itself. If that object has a deletionTimestamp, it still exists because
// of finalizers or a grace period. Only built-in kinds follow this rule.
func confirmsDeletion(answer []byte, m Mapping, uid types.UID) bool {
	var said struct {
		Kind     string
		Status   any // a string, or the status of the object
		Details  struct{ UID types.UID }
		Metadata struct {
			UID               types.UID
			DeletionTimestamp string
		}
	}
	if uid == "" || json.Unmarshal(answer, &said) != nil {
		return false
	}
	if said.Kind == "Status" {
		return said.Status == metav1.StatusSuccess && said.Details.UID == uid
	}
	return kinds.IsBuiltIn(m.GVK.Group) &&
		said.Kind == m.GVK.Kind &&
		said.Metadata.UID == uid &&
		said.Metadata.DeletionTimestamp == ""
}

// body returns the DeleteOptions object of the API.
func (o DeleteOptions) body() map[string]any {
	body := map[string]any{"apiVersion": "v1", "kind": "DeleteOptions"}
	preconditions := map[string]any{}
	if o.UID != "" {
		preconditions["uid"] = string(o.UID)
	}
	if o.ResourceVersion != "" {
		preconditions["resourceVersion"] = o.ResourceVersion
	}
	if len(preconditions) > 0 {
		body["preconditions"] = preconditions
	}
	if o.Propagation != "" {
		body["propagationPolicy"] = string(o.Propagation)
	}
	if o.DryRun {
		body["dryRun"] = []any{metav1.DryRunAll}
	}
	return body
}

// settleDelete returns a check of whether the first request has succeeded although its
// repetition failed.
func (c *Client) settleDelete(m Mapping, r *request, o DeleteOptions) lostWriteCheck {
	return func(ctx context.Context, refusalErr error) ([]byte, bool) {
		if apierrors.IsNotFound(refusalErr) {
			return nil, !isNotServed(refusalErr)
		}
		obj, err := c.getMetadata(ctx, m, r.namespace, r.name)
		switch {
		case apierrors.IsNotFound(err):
			return nil, true
		case err != nil:
			return nil, false
		case o.UID != "" && obj.GetUID() != o.UID:
			return nil, true // the object was deleted and recreated
		}
		return nil, obj.GetDeletionTimestamp() != nil
	}
}
