package hooks

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// hook is one run of a hook.
type hook struct {
	Runner
	helm.Hook
	release   string
	event     helm.Event
	mapping   cluster.Mapping
	namespace string
	// replaces is set while an object of an earlier run is replaced.
	replaces bool
}

// run creates the object and waits until it is done. An object of an earlier run is replaced or updated, as
// planDeletion has announced.
func (h *hook) run(ctx context.Context) error {
	if err := h.locate(ctx); err != nil {
		return err
	}
	old, err := h.find(ctx)
	if err != nil {
		return err
	}
	if old != nil && !h.belongsToRelease(old) {
		return errors.New("an object of this name already exists and is kept, because it is neither a hook nor part of the release")
	}
	if old != nil && h.holdsSettings() && old.GetDeletionTimestamp() == nil {
		return h.update(ctx, old)
	}
	h.replaces = old != nil && (h.mayDelete(helm.BeforeCreation) || readiness.HasFinished(old.Object))
	if h.replaces {
		if err := h.delete(ctx, old); err != nil {
			return fmt.Errorf("delete the object of an earlier run: %w", err)
		}
	}
	err = h.writeAndWait(ctx)
	h.replaces = false
	return err
}

// holdsSettings reports whether the hook is a Secret or a ConfigMap. A run that ends between its deletion and its creation
// would lose the only copy of its values, so it is only replaced if the server refuses its update.
func (h *hook) holdsSettings() bool {
	return h.Object.Ref().GroupKind() == kinds.Secret || h.Object.Ref().GroupKind() == kinds.ConfigMap
}

// update writes a Secret or a ConfigMap in place. A Secret that has stayed with a PVC is the hook's again.
func (h *hook) update(ctx context.Context, old *unstructured.Unstructured) error {
	if err := h.writeAndWait(ctx); err != nil || !plan.IsKeptFor(old.Object, h.Manifest) {
		return err
	}
	options := cluster.WriteOptions{Manager: h.Policy.FieldManager}
	_, err := h.Cluster.Patch(ctx, h.mapping, h.namespace, h.Object.Name(), types.MergePatchType, plan.KeptMark{}.Patch(), options)
	return err
}

// locate finds the resource and the namespace of the hook.
func (h *hook) locate(ctx context.Context) (err error) {
	gvk := h.Object.GVK()
	h.mapping, err = h.Cluster.Mapping(ctx, gvk.GroupKind(), gvk.Version)
	if h.mapping.Namespaced {
		h.namespace = cmp.Or(h.Object.Namespace(), h.Object.DefaultNamespace, h.Namespace, "default")
	}
	return err
}

// mayDelete reports whether a policy deletes the hook, and the gate has no objection.
func (h *hook) mayDelete(policy helm.DeletePolicy) bool {
	return h.Deletes(policy) && !slices.Contains(h.Spared, h.Object.Ref())
}

func (h *hook) ref() object.Ref {
	ref := h.Object.Ref()
	ref.Namespace = h.namespace
	return ref
}

// find reads the live object. It returns nil if the object does not exist.
func (h *hook) find(ctx context.Context) (*unstructured.Unstructured, error) {
	live, err := h.Cluster.Get(ctx, h.mapping, h.namespace, h.Object.Name())
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return live, err
}

// belongsToRelease reports whether an object is a hook or another object of the release. An object
// can become a hook in a new version of its chart.
func (h *hook) belongsToRelease(live *unstructured.Unstructured) bool {
	a := live.GetAnnotations()
	switch {
	case a[helm.HookOfAnnotation] != "":
		return strings.HasSuffix(a[helm.HookOfAnnotation], "/"+h.release) // its manifest may have been renamed
	case a[helm.HookAnnotation] != "":
		return true
	case a[helm.ReleaseNameAnnotation] == h.release && a[helm.ReleaseNamespaceAnnotation] == h.Object.DefaultNamespace:
		return true
	default:
		return h.isRecorded(live)
	}
}

// isRecorded reports whether the record lists a live object, or did so: the label stays on an
// object that became a hook in an earlier run.
func (h *hook) isRecorded(live *unstructured.Unstructured) bool {
	if h.Record == nil {
		return false
	}
	e, listed := h.Record.Find(h.ref())
	label := live.GetLabels()[state.PartOfLabel]
	return (listed && e.UID == string(live.GetUID())) || (label != "" && label == h.Record.ApplySetID())
}

func (h *hook) mark() string { return h.Manifest + "/" + h.release }

// withMark returns the chart's object with its namespace, helm.HookOfAnnotation and HiddenAnnotation.
func (h *hook) withMark() object.Object {
	hidden, _ := json.Marshal(append([]object.Path{}, h.Hasher.ListUnevident(h.Object.Body)...)) // strings always encode
	o := withAnnotations(h.Object, h.mark(), string(hidden))
	o.Unstructured().SetNamespace(h.namespace)
	return o
}

func withAnnotations(o object.Object, mark, hidden string) object.Object {
	o = o.DeepCopy()
	annotations := map[string]string{}
	maps.Copy(annotations, o.Unstructured().GetAnnotations())
	annotations[helm.HookOfAnnotation] = mark
	annotations[HiddenAnnotation] = hidden
	o.Unstructured().SetAnnotations(annotations)
	return o
}

// discard deletes the object if its delete policy requires it. A run that was stopped writes
// nothing more.
func (h *hook) discard(ctx context.Context, policy helm.DeletePolicy) error {
	if !h.mayDelete(policy) || ctx.Err() != nil {
		return nil
	}
	live, err := h.find(ctx)
	if err == nil && live != nil && live.GetAnnotations()[helm.HookOfAnnotation] == h.mark() {
		err = h.delete(ctx, live)
	}
	if err != nil {
		return h.explain(fmt.Errorf("delete the finished hook: %w", err))
	}
	return nil
}

// ErrFailed is part of every error that names its hook.
var ErrFailed = errors.New("failed")

// explain names the hook in an error, and hides the values of a Secret.
func (h *hook) explain(err error) error {
	text := mask.ScrubAnswer(err.Error(), h.Object.Body)
	if text != err.Error() {
		err = errors.New(text)
	}
	return fmt.Errorf("the %s hook %s %s of release %s %w: %w",
		h.event, h.Object.GVK().Kind, h.Object.Name(), h.release, ErrFailed, err)
}

// delete deletes a live object and waits for the end of the deletion.
func (h *hook) delete(ctx context.Context, live *unstructured.Unstructured) error {
	return h.runPlan(ctx, &plan.Plan{Objects: []*plan.Object{h.newDeletion(live)}})
}

func (h *hook) newDeletion(live *unstructured.Unstructured) *plan.Object {
	return &plan.Object{
		Manifest:        h.Manifest,
		Ref:             h.ref(),
		Mapping:         h.mapping,
		MappingKnown:    true,
		Op:              plan.OpDelete,
		Live:            live.Object,
		UID:             live.GetUID(),
		ResourceVersion: live.GetResourceVersion(),
	}
}
