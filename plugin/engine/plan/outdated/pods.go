package outdated

import (
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Search finds the Pods with other values of one ConfigMap or Secret.
type Search struct {
	Setting object.Ref
	Changes state.KeyChanges
	// CountsFiles reports whether the mounted files of a Pod count too, although the kubelet updates them. It may be nil.
	CountsFiles func(view.Pod) bool
}

// Reader is a workload, or a bare Pod, whose Pods have other values of one ConfigMap or Secret.
type Reader struct {
	Workload, Setting object.Ref
	Pods              []view.Pod
	Keys              sets.Set[string]
	// Containers has the names of the containers that have them.
	Containers sets.Set[string]
	// ReadsAtStart is false if the kubelet updates all these keys. TakesAll is set if envFrom takes one.
	ReadsAtStart, TakesAll bool
	// Since is the time of the last change.
	Since time.Time
}

// FindReaders groups the outdated Pods by their workloads, sorted. Jobs don't count, since their next Pod has the live values.
func (s Search) FindReaders(pods []view.Pod) []Reader {
	readers := map[object.Ref]Reader{}
	for _, pod := range pods {
		if pod.Owner.Group == kinds.Job.Group {
			continue
		}
		r, isKnown := readers[pod.Owner]
		if !isKnown {
			r = Reader{Workload: pod.Owner, Setting: s.Setting, Keys: sets.New[string](), Containers: sets.New[string]()}
		}
		if s.addKeys(&r, pod) {
			r.Pods = append(r.Pods, pod)
			readers[pod.Owner] = r
		}
	}
	return slice.Map(slices.SortedFunc(maps.Keys(readers), object.CompareRefs), func(ref object.Ref) Reader { return readers[ref] })
}

// addKeys reports whether a container of the Pod has another value.
func (s Search) addKeys(r *Reader, pod view.Pod) (isOutdated bool) {
	spec := fields.MapAt(pod.Object, "spec")
	for _, container := range slices.Concat(fields.MapsAt(spec, "initContainers"), fields.MapsAt(spec, "containers")) {
		name := fields.TextAt(container, "name")
		changed := s.Changes.FindSince(findStart(pod, name))
		if len(changed) == 0 {
			continue
		}
		alone := map[string]any{"containers": []any{container}, "volumes": spec["volumes"]}
		references := links.GroupSettings(pod.Ref, map[string]any{"spec": alone})[s.Setting]
		keys := links.FindKeysReadAtStart(alone, references, sets.KeySet(changed))
		r.ReadsAtStart = r.ReadsAtStart || len(keys) > 0
		r.TakesAll = r.TakesAll || (len(keys) > 0 && slices.ContainsFunc(references, isEnvFrom))
		if s.CountsFiles != nil && s.CountsFiles(pod) {
			keys = links.FindKeysRead(alone, references, sets.KeySet(changed))
		}
		for key := range keys {
			isOutdated = true
			r.Keys.Insert(key)
			r.Containers.Insert(name)
			r.Since = findLatest(r.Since, changed[key])
		}
	}
	return isOutdated
}

func isEnvFrom(l links.Link) bool { return l.Use == links.AsEnvFrom }

// findStart returns the last start of a container. It is never before the creation of its Pod, which has the server's
// clock. That time also stands for a container that may start at any moment.
func findStart(pod view.Pod, container string) time.Time {
	start := pod.GetCreationTimestamp().Time
	status := fields.MapAt(pod.Object, "status")
	for _, c := range slices.Concat(fields.MapsAt(status, "initContainerStatuses"), fields.MapsAt(status, "containerStatuses")) {
		if c["name"] != container {
			continue
		}
		for _, run := range [][]string{{"state", "running"}, {"state", "terminated"}, {"lastState", "terminated"}} {
			if at, err := time.Parse(time.RFC3339, fields.TextAt(fields.MapAt(c, run...), "startedAt")); err == nil {
				start = findLatest(start, at)
			}
		}
	}
	return start
}

func findLatest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// MayStorePassword reports whether a Pod reads a Secret, and writes to a PVC.
func MayStorePassword(setting object.Ref, pod view.Pod) bool {
	return setting.GroupKind() == kinds.Secret && len(kinds.ListWrittenClaims(pod.Ref, pod.Object)) > 0
}
