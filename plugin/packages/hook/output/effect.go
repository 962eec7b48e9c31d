package output

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Effect returns the object as it is after the operation, or nil if it doesn't exist then. live
// is the live object, or nil if it doesn't exist. If the operation changes nothing, Effect
// returns live itself.
//
// Effect returns ErrExists, ErrMissing, the error of a patch that can't be applied, or an error
// if a patch changes the identity of the object. These errors don't name the operation. The
// caller has to wait until the object is deleted after Delete.
func (o Operation) Effect(ctx context.Context, live map[string]any) (map[string]any, error) {
	next, err := o.effect(ctx, live)
	if err != nil {
		return nil, err
	}
	if next != nil && live != nil && object.Equal(next, live) {
		return live, nil
	}
	return next, nil
}

func (o Operation) effect(ctx context.Context, live map[string]any) (map[string]any, error) {
	switch {
	case o.Deletes():
		return nil, nil
	case o.Creates():
		return o.create(live)
	case live == nil && o.IgnoreMissing:
		return nil, nil
	case live == nil:
		return nil, ErrMissing
	}
	patched, err := o.patch(ctx, live)
	if err != nil {
		return nil, err
	}
	patched, err = o.keepSubresource(live, patched)
	if err != nil {
		return nil, err
	}
	return patched, sameIdentity(live, patched)
}

func (o Operation) create(live map[string]any) (map[string]any, error) {
	switch {
	case live == nil:
		return o.Object, nil
	case o.Verb == Create:
		return nil, ErrExists
	case o.Verb == CreateIfNotExists:
		return live, nil
	}
	return o.keepSubresource(live, withServerMetadata(live, o.Object))
}

// withServerMetadata returns the written object with the metadata that the server manages. It keeps the
// live status if the hook doesn't write one.
func withServerMetadata(live, written map[string]any) map[string]any {
	liveMetadata, _ := live["metadata"].(map[string]any)
	metadata, _ := written["metadata"].(map[string]any)
	for _, key := range []string{"resourceVersion", "uid", "creationTimestamp", "generation", "managedFields", "selfLink"} {
		if value, ok := liveMetadata[key]; ok {
			metadata = withKey(metadata, key, value)
		}
	}
	next := withKey(written, "metadata", metadata)
	_, writes := written["status"]
	if !writes && live["status"] != nil {
		next["status"] = live["status"]
	}
	return next
}

func (o Operation) patch(ctx context.Context, live map[string]any) (map[string]any, error) {
	var next any
	var err error
	switch o.Verb {
	case MergePatchVerb:
		next = Merge(live, o.MergePatch)
	case JSONPatchVerb:
		next, err = o.JSONPatch.Apply(live)
	case JQPatchVerb:
		next, err = o.JQ.Apply(ctx, live)
		if err != nil && mask.IsSecretKind(o.Kind) {
			err = errors.New("the filter fails on the object") // the message may quote the secret
		}
	}
	if err != nil {
		return nil, err
	}
	body, ok := next.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("the patch turns the object into %s", object.TypeName(next))
	}
	return body, nil
}

// keepSubresource keeps only the changes that the subresource accepts.
func (o Operation) keepSubresource(live, patched map[string]any) (map[string]any, error) {
	switch o.Subresource {
	case "":
		return patched, nil
	case "status":
		if status, ok := patched["status"]; ok {
			return withKey(live, "status", status), nil
		}
		return withoutKey(live, "status"), nil
	}
	return nil, fmt.Errorf("a patch of the subresource %q can't be simulated without a cluster", o.Subresource)
}

var errIdentity = errors.New("a patch must not change apiVersion, kind, namespace or name")

func sameIdentity(live, next map[string]any) error {
	if object.RefOf(live) != object.RefOf(next) || live["apiVersion"] != next["apiVersion"] {
		return errIdentity
	}
	return nil
}
