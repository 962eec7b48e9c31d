package effects

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/outdated"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findStaleConfig reports running Pods that only read a changed key when they start.
func findStaleConfig(ctx context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		if !view.IsSetting(c.Ref) || !c.IsEdit() || len(cv.changedKeys[c]()) == 0 {
			continue
		}
		users, err := cv.FindUsers(ctx, c.Ref, view.Active)
		if err != nil {
			out = append(out, notChecked(c.Ref, "Pods that keep old values", err))
			continue
		}
		for _, r := range cv.findStaleReaders(c, users) {
			if f := cv.describeStale(ctx, c, r); f != nil {
				out = append(out, f.causedBy(c))
			}
		}
	}
	return out
}

func (cv *clusterView) findStaleReaders(config *view.Change, users []view.User) []outdated.Reader {
	changed := cv.changedKeys[config]()
	search := outdated.Search{
		Setting:     config.Ref,
		Changes:     slice.Filter(config.KeyChanges, func(c state.KeyChange) bool { return changed.Has(c.Key) }),
		CountsFiles: func(view.Pod) bool { return cv.plan.Restarts.Scope >= plan.RestartsAll },
	}
	if len(search.Changes) == 0 {
		search.Changes = outdated.ListUnknown(changed, time.Time{})
	}
	var pods []view.Pod
	for _, user := range users {
		if user.IsRunning() && !cv.Deletes(user.Owner) {
			pods = append(pods, user.Pod)
		}
	}
	return search.FindReaders(pods)
}

// describeStale returns nil if the plan leaves nothing to say about a reader.
func (cv *clusterView) describeStale(ctx context.Context, config *view.Change, r outdated.Reader) *finding {
	pod := r.Pods[len(r.Pods)-1]
	keepsPassword := outdated.MayStorePassword(config.Ref, pod) && r.ReadsAtStart && hasOldValue(r, config)
	c := cv.FindChange(r.Workload)
	if c.EndsAllPods() && keepsPassword {
		return new(inform(r.Workload, "gets the new %s of Secret %s, but a database on its PVC may keep its old password",
			wording.List(sets.List(r.Keys), maxNames), config.Ref.Name))
	}
	if c.EndsAllPods() {
		return nil
	}
	isPartitioned := c != nil && c.RestartsPods()
	n := len(r.Pods)
	if isPartitioned {
		n = min(n, c.ReadPartition())
	}
	f := describeOldValues(r, n, config)
	if keepsPassword {
		f.text += ". A database on its PVC may keep its old password after a restart too"
	}
	if !isPartitioned {
		body, err := cv.FindAfter(ctx, r.Workload)
		if err != nil || body == nil {
			body = pod.Object
		}
		planned := cv.FindPlanned(r.Workload)
		f.text += cv.plan.AdviseRestart(r.Workload, body, pod.Ref, planned != nil && !cv.omitted[planned])
	}
	return &f
}

func hasOldValue(r outdated.Reader, config *view.Change) bool {
	return slices.ContainsFunc(r.Keys.UnsortedList(), func(key string) bool { return links.ReadKey(config.Before, key) != nil })
}

func describeOldValues(r outdated.Reader, pods int, config *view.Change) finding {
	verb := "doesn't get the new"
	switch {
	case !r.ReadsAtStart:
		verb = "may not read the new"
	case hasOldValue(r, config):
		verb = "keeps the old"
	}
	until := "its " + wording.Count(pods, "Pod") + " restart"
	if r.Workload.GroupKind() == kinds.Pod {
		until = "it restarts"
	} else if pods == 1 {
		until = "its Pod restarts"
	}
	return inform(r.Workload, "%s %s of %s %s until %s",
		verb, wording.List(sets.List(r.Keys), maxNames), config.Ref.Kind, config.Ref.Name, until)
}
