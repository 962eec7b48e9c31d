package apply

import (
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// patch writes an object that a server-side apply can't write, see plan.Patch. The first request
// has the new content. The server records the fields that it changes as an update, so a second
// request corrects the ownership. If the run ends in between, the next run plans the rest.
func (a attempt) patch(o *plan.Object) (*unstructured.Unstructured, error) {
	written, err := a.sendPatch(o, o.Request.Patch.Data)
	for again := 0; err == nil; again++ {
		ownership, patchErr := takeover.OwnershipPatch(o.Request.Patch, written)
		if patchErr != nil || ownership == nil {
			return written, patchErr
		}
		answer, refusalErr := a.sendPatch(o, ownership)
		switch {
		case refusalErr == nil:
			return answer, nil
		case !apierrors.IsConflict(refusalErr) || again == maxReplans:
			return nil, &ownershipError{refusalErr}
		}
		// A controller changed the object between the two requests.
		written, err = a.exec.Client.Get(a.requests, o.Mapping, o.Ref.Namespace, o.Ref.Name)
	}
	return nil, err
}

func (a attempt) sendPatch(o *plan.Object, data []byte) (*unstructured.Unstructured, error) {
	return a.exec.Client.Patch(a.requests, o.Mapping, o.Ref.Namespace, o.Ref.Name, types.JSONPatchType, data,
		cluster.WriteOptions{Manager: takeover.PatchManager, Validation: a.exec.Policy.Validation})
}

// ownershipError is the refusal of the second request of a patch.
type ownershipError struct{ error }

func (e *ownershipError) Unwrap() error { return e.error }

// explainOwnershipError explains an ownershipError; empty for any other error.
func (a attempt) explainOwnershipError(o *plan.Object, err error) string {
	var half *ownershipError
	if !errors.As(err, &half) {
		return ""
	}
	return "the new content is written, but the field ownership isn't updated yet (apply again): " + a.texts.describeError(o, half.error)
}
