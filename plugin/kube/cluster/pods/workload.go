package pods

import (
	"context"
	"errors"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// HasPods reports whether Find can find Pods for a live object, which may be nil.
func HasPods(live *unstructured.Unstructured) bool {
	return live != nil && (live.GroupVersionKind().GroupKind() == kinds.Pod || kinds.PodSelector(live.Object) != nil)
}

// Find returns the Pods of a workload, or a bare Pod itself. Owners decide, because selectors may
// overlap. If only the owners can't be read, it returns Pods of unknown age together with the error.
// IsListFailure tells the two kinds of errors apart.
func (r *Reader) Find(ctx context.Context, live *unstructured.Unstructured) ([]readiness.Pod, error) {
	gk := live.GroupVersionKind().GroupKind()
	selector := kinds.PodSelector(live.Object)
	if gk == kinds.Pod {
		return []readiness.Pod{{Unstructured: live}}, nil
	} else if selector == nil {
		return nil, nil
	}
	options := r.chooseList(live.GetNamespace(), selector)
	all, err := r.list(ctx, Mapping(), options)
	if err != nil {
		return nil, err
	}
	w := workload{kinds.FindWorkload(gk), live}
	selected := slices.DeleteFunc(all.byLabel().Find(selector), func(pod *unstructured.Unstructured) bool {
		return readController(pod) == ""
	})
	var children *list
	if !w.Child.Empty() && !w.hasOnlyNewPods(selected) {
		options.MetadataOnly = true
		children, err = r.list(ctx, newMapping(w.Child), options)
	}
	var found []readiness.Pod
	for _, pod := range selected {
		if age, isOwn := w.place(pod, children); isOwn {
			found = append(found, readiness.Pod{Unstructured: pod, Age: age})
		}
	}
	if err != nil {
		return found, ownersError{err}
	}
	return found, nil
}

// ownersError says that Find has listed the Pods, but not their owners.
type ownersError struct{ error }

func (e ownersError) Unwrap() error { return e.error }

// IsListFailure reports whether an error of Find leaves the Pods unknown.
func IsListFailure(err error) bool {
	_, hasPods := errors.AsType[ownersError](err)
	return err != nil && !hasPods
}

type workload struct {
	kinds.Workload
	live *unstructured.Unstructured
}

// hasOnlyNewPods saves the list of children: the status counts a new Pod, and all Pods have one owner.
func (w workload) hasOnlyNewPods(all []*unstructured.Unstructured) bool {
	updated, _ := object.Field(w.live.Object, "status", "updatedReplicas").(int64)
	return !slices.ContainsFunc(all, func(pod *unstructured.Unstructured) bool {
		return updated == 0 || readController(pod) != readController(all[0]) || !w.hasNamed(pod)
	})
}

func (w workload) hasNamed(pod *unstructured.Unstructured) bool {
	return kinds.GuessOwner(pod) == object.RefOf(w.live.Object)
}

// place returns the age of a Pod, and whether it belongs to the workload. children is nil if they weren't needed.
func (w workload) place(pod *unstructured.Unstructured, children *list) (age readiness.Age, isOwn bool) {
	revised := pod
	if !w.Child.Empty() {
		if children == nil {
			return readiness.New, true
		}
		owners := children.byUID()[readController(pod)]
		if len(owners) == 0 {
			return readiness.UnknownAge, w.hasNamed(pod)
		}
		revised = owners[0]
	}
	hasOtherRevision := len(w.Revision) > 0 &&
		fields.TextAt(revised.Object, w.ChildRevision...) != kinds.DesiredRevision(w.live.Object, pod.GetName())
	if hasOtherRevision {
		age = readiness.Old
	}
	return age, readController(revised) == w.live.GetUID()
}

func readController(u *unstructured.Unstructured) types.UID {
	return ptr.Deref(metav1.GetControllerOfNoCopy(u), metav1.OwnerReference{}).UID
}

// ListApplicationWorkloads returns the workloads of an Application. With an error, it returns the readable ones.
func (r *Reader) ListApplicationWorkloads(
	ctx context.Context, app object.Ref,
) (all []*unstructured.Unstructured, readErr error) {
	for _, kind := range append(kinds.ListLastingWorkloads(), kinds.Job) {
		if !kinds.IsBuiltIn(kind.Group) { // the health of an Application doesn't depend on them
			continue
		}
		found, err := r.list(ctx, newMapping(kind.WithVersion("v1")), cluster.ListOptions{
			Namespace:     app.Namespace,
			LabelSelector: kinds.InstanceLabel + "=" + app.Name,
		})
		all = append(all, found.items...)
		if readErr == nil {
			readErr = err
		}
	}
	return all, readErr
}
