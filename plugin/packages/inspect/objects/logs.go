package objects

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// defaultTail is the default number of lines for each container.
const defaultTail = 20

// Logs returns the last log lines of all containers in an application's Pods, and the number of
// Pods. A negative tail means 20 lines for each container. warn receives a warning for each missing
// part.
func (a *Applications) Logs(
	ctx context.Context, name string, tail int, masker mask.Masker, warn func(string),
) (logs *report.Logs, count int, err error) {
	app, err := a.Get(ctx, name)
	if err != nil {
		return nil, 0, err
	}
	live := pods.NewReader(a.Client)
	found, err := findPods(ctx, live, app, warn)
	if err != nil {
		return nil, 0, err
	}
	reader, err := a.newLogReader(ctx, app, masker)
	if err != nil {
		return nil, 0, err
	}
	if tail < 0 {
		tail = defaultTail
	}
	logs = &report.Logs{Items: []report.LogLine{}}
	for _, pod := range found {
		if err := reader.Unlock(ctx, live, pod); err != nil {
			warn(pod.GetName() + ": " + podlog.DescribeError(err) + ". --show-secrets shows it unmasked")
			continue
		}
		logs.Items = append(logs.Items, readPodLog(ctx, reader, readiness.Pod{Unstructured: pod}, tail, warn)...)
	}
	return logs, len(found), nil
}

// newLogReader returns a reader that masks the secrets of an application.
func (a *Applications) newLogReader(
	ctx context.Context, app *api.Application, masker mask.Masker,
) (*podlog.Reader, error) {
	secrets, err := a.secrets(ctx, app)
	if apierrors.IsForbidden(err) { // it may be unknown which settings are secret
		secrets = append(secrets, hideSettings(app, func(all map[string]any) any { return all })...)
	} else if err != nil {
		return nil, fmt.Errorf("find the secrets to mask in the logs of %s: %w",
			api.InstanceName(app.Namespace, app.Name), err)
	}
	return podlog.NewReader(a.Client, masker.With(secrets...)), nil
}

// findPods returns the Pods that the objects of an application own, directly or indirectly.
func findPods(
	ctx context.Context, live *pods.Reader, app *api.Application, warn func(string),
) (found []*unstructured.Unstructured, err error) {
	all, err := live.List(ctx, app.Namespace, "")
	var readErr error
	for _, pod := range all {
		chain, err := live.FindChain(ctx, object.RefOf(pod.Object), pod, func(_ object.Ref, l labels.Set) bool {
			return l[api.LabelInstance] == app.Name
		})
		if readErr == nil {
			readErr = err
		}
		if len(chain) > 0 {
			found = append(found, pod)
		}
	}
	if readErr != nil {
		warn("Pods with an unreadable owner are omitted: " + readErr.Error())
	}
	return found, err
}

// readPodLog reads all containers that have run. For a crashed one, it reads the crashed run.
func readPodLog(
	ctx context.Context, reader *podlog.Reader, pod readiness.Pod, tail int, warn func(string),
) (items []report.LogLine) {
	trouble := readiness.JudgePod(pod)
	for _, container := range pod.ListStarted() {
		source := podlog.Source{Namespace: pod.GetNamespace(), Pod: pod.GetName(), Container: container}
		name := pod.GetName() + "/" + container
		lines, err := reader.Tail(ctx, source, trouble.Container == container && trouble.Previous, podlog.Limit{Lines: tail})
		if err != nil {
			warn(name + ": " + err.Error())
		}
		for _, line := range lines {
			items = append(items, report.LogLine{Source: name, Message: line})
		}
	}
	return items
}
