package outdated

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Workload is a workload that a run may write.
type Workload struct {
	// After is the object after the run.
	After map[string]any
	// RestartsAnyway is set if the run replaces all its Pods for another reason.
	RestartsAnyway bool
}

type settingKey struct {
	setting object.Ref
	key     string
}

// ChooseHarmless returns the readers that restart without a flag. The readers of a key restart together, or not at all,
// so that no client gets a password before its server. workloads has those of the run.
func ChooseHarmless(readers []Reader, workloads map[object.Ref]Workload) (chosen []Reader) {
	byKey := map[settingKey][]Reader{}
	keysOf := map[object.Ref][]settingKey{}
	for _, r := range readers {
		for key := range r.Keys {
			k := settingKey{r.Setting, key}
			byKey[k] = append(byKey[k], r)
			keysOf[r.Workload] = append(keysOf[r.Workload], k)
		}
	}
	var queue []settingKey
	for k, group := range byKey {
		if !isHarmless(group, workloads) {
			queue = append(queue, k)
		}
	}

	// A restart brings all new values. So a workload that waits for one key also holds back its other keys.
	held := sets.New[settingKey]()
	for len(queue) > 0 {
		k := queue[0]
		queue = queue[1:]
		if held.Has(k) {
			continue
		}
		held.Insert(k)
		for _, r := range byKey[k] {
			if !workloads[r.Workload].RestartsAnyway {
				queue = append(queue, keysOf[r.Workload]...)
				delete(keysOf, r.Workload)
			}
		}
	}
	for _, r := range readers {
		if slices.ContainsFunc(r.Keys.UnsortedList(), func(key string) bool { return !held.Has(settingKey{r.Setting, key}) }) {
			chosen = append(chosen, r)
		}
	}
	return chosen
}

// isHarmless takes the readers of one key. envFrom doesn't show that a program uses the key, so it only counts for one program.
func isHarmless(group []Reader, workloads map[object.Ref]Workload) bool {
	if slices.ContainsFunc(group, func(r Reader) bool { return !rollsWithoutData(r.Workload, workloads[r.Workload].After) }) {
		return false
	}
	if !slices.ContainsFunc(group, func(r Reader) bool { return r.TakesAll }) {
		return true
	}
	first := listImages(group[0], workloads)
	return !slices.ContainsFunc(group, func(r Reader) bool { return !listImages(r, workloads).Equal(first) })
}

func rollsWithoutData(ref object.Ref, body map[string]any) bool {
	return body != nil &&
		ref.GroupKind() == kinds.Deployment &&
		plan.CanRestart(ref, body) &&
		!kinds.IsRecreated(body) &&
		len(kinds.ListClaimUses(ref, body)) == 0
}

func listImages(r Reader, workloads map[object.Ref]Workload) sets.Set[string] {
	images := sets.New[string]()
	for _, container := range kinds.Containers(kinds.PodSpec(r.Workload, workloads[r.Workload].After)) {
		if r.Containers.Has(fields.TextAt(container, "name")) {
			images.Insert(fields.TextAt(container, "image"))
		}
	}
	return images
}
