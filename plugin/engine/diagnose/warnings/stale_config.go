package warnings

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

const maxStaleKeys = 3

// stalePod has a running container that read keys of one object before a run changed them.
type stalePod struct {
	pod     view.Pod
	setting object.Ref
	// keys have the time of their last change.
	keys map[string]time.Time
}

// checkStaleConfig reports the ConfigMaps and Secrets whose old values the Pods of an object still have.
func (s *search) checkStaleConfig(ctx context.Context, ref object.Ref, live *unstructured.Unstructured) (out []finding) {
	if len(s.KeyChanges) == 0 || !hasLastingPods(ref) || slices.Contains(plan.ListAccepted(live.Object), failon.StaleConfigEffect) {
		return nil
	}
	all, err := s.stale.Get(ref.Namespace, func() (found []stalePod, err error) {
		existing, err := s.Pods.ListExpected(ctx, ref.Namespace)
		for _, pod := range view.NewPods(existing, view.Active) {
			found = append(found, s.findStaleKeys(pod)...)
		}
		return found, err
	})
	s.noteUnread(kinds.Pod.Kind, err)
	bySetting := map[object.Ref][]stalePod{}
	for _, p := range all {
		if s.owns(ctx, ref, p.pod) {
			bySetting[p.setting] = append(bySetting[p.setting], p)
		}
	}
	for _, setting := range slices.SortedFunc(maps.Keys(bySetting), object.CompareRefs) {
		out = append(out, describeStale(ref, live, bySetting[setting]))
	}
	return out
}

func (s *search) findStaleKeys(pod view.Pod) (found []stalePod) {
	if pod.GetDeletionTimestamp() != nil {
		return nil
	}
	for setting := range links.GroupSettings(pod.Ref, pod.Object) {
		changes := s.KeyChanges[setting]
		if len(changes) == 0 {
			continue
		}
		stale := stalePod{pod: pod, setting: setting, keys: map[string]time.Time{}}
		for name, started := range listStarts(pod.Object) {
			changed := changes.FindSince(started)
			alone := withOneContainer(pod.Object, name)
			references := links.GroupSettings(pod.Ref, alone)[setting]
			for key := range links.FindKeysReadAtStart(fields.MapAt(alone, "spec"), references, sets.KeySet(changed)) {
				stale.keys[key] = changed[key]
			}
		}
		if len(stale.keys) > 0 {
			found = append(found, stale)
		}
	}
	return found
}

// listStarts returns the start of each running container, by its name.
func listStarts(pod map[string]any) map[string]time.Time {
	starts := map[string]time.Time{}
	for _, list := range []string{"initContainerStatuses", "containerStatuses"} {
		for _, status := range fields.MapsAt(fields.MapAt(pod, "status"), list) {
			if at, err := time.Parse(time.RFC3339, fields.TextAt(status, "state", "running", "startedAt")); err == nil {
				starts[fields.TextAt(status, "name")] = at
			}
		}
	}
	return starts
}

// withOneContainer returns a Pod that only has one of the containers, and the volumes.
func withOneContainer(pod map[string]any, name string) map[string]any {
	spec := fields.MapAt(pod, "spec")
	var containers []any
	for _, container := range kinds.Containers(spec) {
		if container["name"] == name {
			containers = append(containers, container)
		}
	}
	return map[string]any{"spec": map[string]any{"containers": containers, "volumes": spec["volumes"]}}
}

// describeStale takes Pods that read the same object.
func describeStale(ref object.Ref, live *unstructured.Unstructured, pods []stalePod) finding {
	keys := map[string]time.Time{}
	for _, p := range pods {
		maps.Copy(keys, p.keys)
	}
	first := pods[0]
	subject := "Pod " + first.pod.GetName()
	if len(pods) > 1 {
		subject += fmt.Sprintf(" (and %d more)", len(pods)-1)
	}
	remedy := cause.Remedy{Advice: "replace one Pod after the other", Command: []string{"delete", "pod", first.pod.GetName(), "-n", ref.Namespace}}
	switch {
	case len(first.pod.GetOwnerReferences()) == 0:
		remedy = cause.Remedy{Advice: "delete the Pod, and apply again"}
	case plan.SupportsRestarts(ref) && plan.FollowsTemplate(live.Object):
		remedy = cause.Remedy{Advice: "restart it", Command: []string{"rollout", "restart", strings.ToLower(ref.Kind) + "/" + ref.Name, "-n", ref.Namespace}}
	}
	return finding{
		kind: failon.StaleConfigEffect,
		text: fmt.Sprintf("%s started before a run changed %s of %s %s",
			subject, wording.List(slices.Sorted(maps.Keys(keys)), maxStaleKeys), first.setting.Kind, first.setting.Name),
		time:   slices.MaxFunc(slices.Collect(maps.Values(keys)), time.Time.Compare),
		remedy: remedy,
	}
}
