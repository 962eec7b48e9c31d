package cause

import (
	"context"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// PodMapping returns the resource of Pods.
func PodMapping() cluster.Mapping { return coreMapping("Pod") }

// PodSelector returns the selector of a workload's Pods; nil for any other object.
func PodSelector(live *unstructured.Unstructured) labels.Selector {
	if live == nil || !slices.Contains([]string{"apps", "batch"}, live.GroupVersionKind().Group) {
		return nil
	}
	raw, found, _ := unstructured.NestedMap(live.Object, "spec", "selector")
	if !found || len(raw) == 0 {
		return nil
	}
	parsed := &metav1.LabelSelector{}
	if runtime.DefaultUnstructuredConverter.FromUnstructured(raw, parsed) != nil {
		return nil
	}
	selector, err := metav1.LabelSelectorAsSelector(parsed)
	if err != nil {
		return nil
	}
	return selector
}

// worstPod returns the object itself if it is a Pod, else its Pod with the worst trouble. Without
// trouble, it returns a Pod that runs and isn't ready, or a running Pod of a Job.
func (f Finder) worstPod(ctx context.Context, live *unstructured.Unstructured) (*unstructured.Unstructured, readiness.Trouble, error) {
	var pods []*unstructured.Unstructured
	if live.GetKind() == "Pod" {
		pods = append(pods, live)
	} else if selector := PodSelector(live); selector != nil {
		var err error
		if pods, err = f.Client.List(ctx, PodMapping(), cluster.ListOptions{Namespace: live.GetNamespace(), LabelSelector: selector.String()}); err != nil {
			return nil, readiness.Trouble{}, err
		}
	}
	if pod, t := readiness.WorstPod(PutFirst(pods, f.Pod)); pod != nil {
		return pod, t, nil
	}
	for _, pod := range pods {
		if t := readiness.Running(pod, live == pod || live.GetKind() == "Job"); t.Reason != "" {
			return pod, t, nil
		}
	}
	return nil, readiness.Trouble{}, nil
}

// PutFirst moves the Pod with this name to the front. readiness.WorstPod returns the first of equally
// bad Pods.
func PutFirst(pods []*unstructured.Unstructured, name string) []*unstructured.Unstructured {
	if i := slices.IndexFunc(pods, func(pod *unstructured.Unstructured) bool { return pod.GetName() == name }); i > 0 {
		pods[0], pods[i] = pods[i], pods[0]
	}
	return pods
}

// secretsOf reads the Secrets that a Pod uses. unread names one that can't be read.
func (f Finder) secretsOf(ctx context.Context, pod *unstructured.Unstructured) (bodies []map[string]any, unread string) {
	if f.Masker.Show {
		return nil, ""
	}
	names := map[string]bool{}
	addSecretNames(names, "", pod.Object["spec"])
	for _, name := range slices.Sorted(maps.Keys(names)) {
		switch u, err := f.Client.Get(ctx, coreMapping("Secret"), pod.GetNamespace(), name); {
		case err == nil:
			bodies = append(bodies, u.Object)
		case !apierrors.IsNotFound(err):
			unread = name
		}
	}
	return bodies, unread
}

// addSecretNames collects the Secrets of variables and volumes. field is the name of the value.
func addSecretNames(names map[string]bool, field string, value any) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			addSecretNames(names, field, item)
		}
	case map[string]any:
		refers := field == "secretKeyRef" || field == "secretRef" || field == "secret"
		for key, item := range v {
			if name, _ := item.(string); name != "" && refers && (key == "name" || key == "secretName") {
				names[name] = true
			}
			addSecretNames(names, key, item)
		}
	}
}

// Log returns the masked end of the logs of a Pod's containers. If only isn't empty, it selects
// containers by name.
func (f Finder) Log(ctx context.Context, pod *unstructured.Unstructured, only []string, most int64) []string {
	secrets, unread := f.secretsOf(ctx, pod)
	if unread != "" {
		return []string{pod.GetName() + ": the log isn't shown: it may quote Secret " + unread + ", which can't be read for masking"}
	}
	var all []string
	for _, field := range []string{"initContainers", "containers"} {
		containers, _, _ := unstructured.NestedSlice(pod.Object, "spec", field)
		for _, c := range containers {
			fields, _ := c.(map[string]any)
			name, _ := fields["name"].(string)
			if len(only) > 0 && !slices.Contains(only, name) {
				continue
			}
			lines, err := f.Logs(ctx, pod.GetNamespace(), pod.GetName(), name, false, most)
			if err != nil {
				lines = []string{"the log can't be read: " + err.Error()}
			}
			for line := range strings.Lines(f.Masker.Scrub(strings.Join(lines, "\n"), secrets...)) {
				all = append(all, pod.GetName()+"/"+name+": "+strings.TrimSuffix(line, "\n"))
			}
		}
	}
	return all
}
