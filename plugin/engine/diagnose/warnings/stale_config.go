package warnings

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/outdated"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"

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

// checkStaleConfig reports the ConfigMaps and Secrets whose old values the Pods of an object still have.
func (s *search) checkStaleConfig(ctx context.Context, ref object.Ref, live *unstructured.Unstructured) (out []finding) {
	if !hasLastingPods(ref) || plan.AcceptsStale(live.Object) {
		return nil
	}
	all, err := s.stale.Get(ref.Namespace, func() ([]outdated.Reader, error) { return s.findOutdated(ctx, ref.Namespace) })
	s.noteUnread(kinds.Pod.Kind, err)
	for _, r := range all {
		if s.owns(ctx, ref, r.Pods[0]) {
			_, isRecorded := s.KeyChanges[r.Setting]
			out = append(out, describeStale(ref, live, r, isRecorded))
		}
	}
	return out
}

func (s *search) findOutdated(ctx context.Context, namespace string) (found []outdated.Reader, err error) {
	existing, err := s.Pods.ListExpected(ctx, namespace)
	users := map[object.Ref][]view.Pod{}
	for _, pod := range view.NewPods(existing, view.Active) {
		for setting := range links.GroupSettings(pod.Ref, pod.Object) {
			users[setting] = append(users[setting], pod)
		}
	}
	for _, setting := range slices.SortedFunc(maps.Keys(users), object.CompareRefs) {
		if changes := s.listKeyChanges(ctx, setting, users[setting]); len(changes) > 0 {
			found = append(found, outdated.Search{Setting: setting, Changes: changes}.FindReaders(users[setting])...)
		}
	}
	return found, err
}

// listKeyChanges only reads a setting outside the records if a workload among the subjects takes variables or a subPath from it.
func (s *search) listKeyChanges(ctx context.Context, setting object.Ref, users []view.Pod) state.KeyChanges {
	subject, isSubject := s.subjects[setting]
	if isSubject && plan.AcceptsStale(subject.Live.Object) {
		return nil
	}
	changes, isRecorded := s.KeyChanges[setting]
	readsAtStart := func(pod view.Pod) bool {
		_, isOwn := s.subjects[pod.Owner]
		return isOwn && links.ReadsAtStart(fields.MapAt(pod.Object, "spec"), links.GroupSettings(pod.Ref, pod.Object)[setting])
	}
	if isRecorded || isSubject || !slices.ContainsFunc(users, readsAtStart) {
		return changes
	}
	live, err := s.findTarget(ctx, setting)
	isOlder := func(pod view.Pod) bool { return pod.GetCreationTimestamp().Time.Before(outdated.FindLastWrite(live)) }
	if err == nil && slices.ContainsFunc(users, isOlder) { // a list of metadata lacks the owners of keys
		live, err = s.Pods.Get(ctx, setting)
	}
	s.noteUnread(setting.Kind, err)
	return outdated.GuessChanges(live)
}

func describeStale(ref object.Ref, live *unstructured.Unstructured, r outdated.Reader, isRecorded bool) finding {
	first := r.Pods[0]
	subject := "Pod " + first.GetName()
	if len(r.Pods) > 1 {
		subject += fmt.Sprintf(" (and %d more)", len(r.Pods)-1)
	}
	remedy := cause.Remedy{Advice: "replace one Pod after the other", Command: []string{"delete", "pod", first.GetName(), "-n", ref.Namespace}}
	switch {
	case len(first.GetOwnerReferences()) == 0:
		remedy = cause.Remedy{Advice: "delete the Pod, and apply again"}
	case plan.SupportsRestarts(ref) && plan.FollowsTemplate(live.Object):
		remedy = cause.Remedy{Advice: "restart it", Command: []string{"rollout", "restart", strings.ToLower(ref.Kind) + "/" + ref.Name, "-n", ref.Namespace}}
	}
	format := "%s started before a run changed %s of %s %s"
	if !isRecorded {
		format = "%s may be outdated: it started before the last write to %s of %s %s"
	}
	if plan.CanRestart(ref, live.Object) {
		format += ". apply --restart-stale replaces it"
	}
	return finding{
		kind:   failon.StaleConfigEffect,
		text:   fmt.Sprintf(format, subject, wording.List(sets.List(r.Keys), maxStaleKeys), r.Setting.Kind, r.Setting.Name),
		time:   r.Since,
		remedy: remedy,
	}
}
