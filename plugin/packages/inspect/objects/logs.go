package objects

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// defaultTail is the default number of lines for each container.
const defaultTail = 20

// owners returns the kinds that own Pods, directly or indirectly. Owners come before
// the kinds that they own.
func owners() []schema.GroupKind {
	return []schema.GroupKind{
		{Group: "apps", Kind: "Deployment"},
		{Group: "apps", Kind: "StatefulSet"},
		{Group: "apps", Kind: "DaemonSet"},
		{Group: "batch", Kind: "CronJob"},
		{Group: "apps", Kind: "ReplicaSet"},
		{Group: "batch", Kind: "Job"},
		{Kind: "Pod"},
	}
}

// Logs returns the last log lines of all containers in an application's Pods, and the number of
// Pods. A negative tail means 20 lines for each container. warn receives a warning for each missing
// part.
func (a *Applications) Logs(ctx context.Context, name string, tail int, warn func(string)) (logs *report.Logs, pods int, err error) {
	app, err := a.Get(ctx, name)
	if err != nil {
		return nil, 0, err
	}
	found, err := a.pods(ctx, app)
	if err != nil {
		return nil, 0, err
	}
	secrets, err := a.secrets(ctx, app)
	switch {
	case err != nil && !apierrors.IsForbidden(err): // logs can't be printed without knowing what to mask
		return nil, 0, fmt.Errorf("find the secrets to mask in the logs of %s: %w", name, err)
	case err != nil:
		warn(fmt.Sprintf("some secrets of the application can't be masked: %v", err))
	}
	if tail < 0 {
		tail = defaultTail
	}
	logs = &report.Logs{Items: []report.LogLine{}}
	for _, pod := range found {
		for _, container := range containersOf(pod) {
			lines, err := a.containerLog(ctx, pod, container, int64(tail))
			if err != nil {
				warn(fmt.Sprintf("%s/%s: %v", pod.GetName(), container, err))
				continue
			}
			for _, line := range lines {
				logs.Items = append(logs.Items, report.LogLine{Source: pod.GetName() + "/" + container, Message: mask.Scrub(line, secrets...)})
			}
		}
	}
	return logs, len(found), nil
}

// pods returns the Pods that the objects of an application own, directly or indirectly.
func (a *Applications) pods(ctx context.Context, app *api.Application) ([]*unstructured.Unstructured, error) {
	own := map[types.UID]bool{}
	var pods []*unstructured.Unstructured
	for _, kind := range owners() {
		found, err := a.of(ctx, kind, app.Namespace, "")
		if err != nil {
			return nil, err
		}
		for _, u := range found {
			if u.GetLabels()[api.LabelInstance] != app.Name && !slices.ContainsFunc(u.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return own[o.UID] }) {
				continue
			}
			own[u.GetUID()] = true
			if kind.Kind == "Pod" {
				pods = append(pods, u)
			}
		}
	}
	slices.SortFunc(pods, func(x, y *unstructured.Unstructured) int { return cmp.Compare(x.GetName(), y.GetName()) })
	return pods, nil
}

func (a *Applications) of(ctx context.Context, kind schema.GroupKind, namespace, selector string) ([]*unstructured.Unstructured, error) {
	m, err := a.Client.Mapping(ctx, kind, "v1")
	if err != nil {
		return nil, err
	}
	return a.Client.List(ctx, m, cluster.ListOptions{Namespace: namespace, LabelSelector: selector})
}

// containersOf returns the containers of a Pod that have started, with init containers
// first.
func containersOf(pod *unstructured.Unstructured) []string {
	var names []string
	for _, field := range []string{"initContainerStatuses", "containerStatuses"} {
		statuses, _, _ := unstructured.NestedSlice(pod.Object, "status", field)
		for _, s := range statuses {
			status, _ := s.(map[string]any)
			name, _ := status["name"].(string)
			state, _ := status["state"].(map[string]any)
			restarts, _ := status["restartCount"].(int64)
			if name != "" && (state["waiting"] == nil || restarts > 0) {
				names = append(names, name)
			}
		}
	}
	return names
}

// containerLog returns the last lines of a container's log. If the container has
// crashed, it returns the log of the crashed run.
func (a *Applications) containerLog(ctx context.Context, pod *unstructured.Unstructured, container string, lines int64) ([]string, error) {
	t := readiness.TroubleOf(pod)
	previous := t.Container == container && t.Previous
	read, err := a.Client.Logs(ctx, pod.GetNamespace(), pod.GetName(), container, previous, lines)
	if err != nil && previous && !apierrors.IsForbidden(err) {
		// The container runtime may have deleted the log of the crashed run.
		read, err = a.Client.Logs(ctx, pod.GetNamespace(), pod.GetName(), container, false, lines)
	}
	return read, err
}
