package cause

import (
	"context"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

const (
	// minRestarts takes a kubelet about half a minute. Many programs crash once or twice until
	// another workload has started.
	minRestarts = 3
	// pullGrace covers the kubelet's second attempt, which follows after 10 seconds.
	pullGrace = 15 * time.Second
	// createGrace lets a controller create a Secret that the container needs.
	createGrace = time.Minute
)

// Fault is a state of a Pod that rarely ends without a change.
type Fault struct {
	// Text completes the sentence "The Pods …".
	Text string
	// Grace is how long the fault must last before it counts.
	Grace time.Duration
}

// FindFault returns the fault of a container or an init container. The crashes of a Job's Pod don't
// count, because the Job has its own limit for them.
func FindFault(u *unstructured.Unstructured) (Fault, bool) {
	pod := &corev1.Pod{}
	if runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, pod) != nil || pod.DeletionTimestamp != nil ||
		pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		return Fault{}, false
	}
	owner := metav1.GetControllerOf(pod)
	isOfJob := owner != nil && owner.Kind == "Job"
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		reason := ""
		if c.State.Waiting != nil {
			reason = c.State.Waiting.Reason
		}
		switch reason {
		case "InvalidImageName", "ErrImageNeverPull":
			return Fault{Text: "can't pull an image"}, true
		case "ErrImagePull", "ImagePullBackOff":
			return Fault{"can't pull an image", pullGrace}, true
		case "CreateContainerConfigError", "CreateContainerError":
			return Fault{"can't create a container", createGrace}, true
		}
		isDown := reason == "CrashLoopBackOff" || reason == "RunContainerError" || c.State.Terminated != nil && c.State.Terminated.ExitCode != 0
		if isDown && c.RestartCount >= minRestarts && !isOfJob {
			return Fault{Text: "keep crashing"}, true
		}
	}
	return Fault{}, false
}

// FindNewPod returns the first Pod that belongs to the newest revision of a workload, or nil. It
// also returns nil while the controller hasn't seen that revision.
func (f Finder) FindNewPod(ctx context.Context, live *unstructured.Unstructured, pods []*unstructured.Unstructured) (*unstructured.Unstructured, error) {
	if observed, found, _ := unstructured.NestedInt64(live.Object, "status", "observedGeneration"); found && observed < live.GetGeneration() {
		return nil, nil
	}
	owner, label, revision := live, "", ""
	switch live.GetKind() {
	case "Deployment":
		var err error
		if owner, err = f.findNewReplicaSet(ctx, live); owner == nil {
			return nil, err
		}
	case "StatefulSet":
		label = appsv1.StatefulSetRevisionLabel
		revision, _, _ = unstructured.NestedString(live.Object, "status", "updateRevision")
	case "DaemonSet":
		label, revision = "pod-template-generation", live.GetAnnotations()[appsv1.DeprecatedTemplateGeneration]
	}
	for _, pod := range pods {
		if pod.GetUID() == live.GetUID() || metav1.IsControlledBy(pod, owner) && pod.GetLabels()[label] == revision {
			return pod, nil
		}
	}
	return nil, nil
}

// findNewReplicaSet returns nil if the Deployment has no ReplicaSet for its revision yet.
func (f Finder) findNewReplicaSet(ctx context.Context, deployment *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	const annotation = "deployment.kubernetes.io/revision"
	v1 := appsv1.SchemeGroupVersion
	mapping := cluster.Mapping{GVR: v1.WithResource("replicasets"), GVK: v1.WithKind("ReplicaSet"), Namespaced: true}
	sets, err := f.Client.List(ctx, mapping, cluster.ListOptions{Namespace: deployment.GetNamespace(), LabelSelector: PodSelector(deployment).String()})
	for _, set := range sets {
		if metav1.IsControlledBy(set, deployment) && set.GetAnnotations()[annotation] == deployment.GetAnnotations()[annotation] {
			return set, nil
		}
	}
	return nil, err
}
