package effects

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findStaleConfig reports running Pods that only read a changed key when they start.
func findStaleConfig(ctx context.Context, cv *clusterView) []finding {
	var out []finding
	for _, c := range cv.ListChanges() {
		if !c.Is(kinds.ConfigMap, kinds.Secret) || !c.IsEdit() {
			continue
		}
		changed := cv.changedKeys[c]()
		if len(changed) == 0 {
			continue
		}
		pods, err := cv.FindUsers(ctx, c.Ref, view.Active)
		if err != nil {
			out = append(out, notChecked(c.Ref, "Pods that keep old values", err))
			continue
		}
		out = append(out, cv.findStaleReaders(ctx, c, changed, pods)...)
	}
	return out
}

// staleReader is a workload, or a bare Pod, whose running Pods read changed keys of one object.
type staleReader struct {
	pods []view.User
	keys sets.Set[string]
	// readsAtStart is false if the kubelet updates all these keys.
	readsAtStart bool
}

func (cv *clusterView) restartsStale() bool { return ptr.Deref(cv.plan.RestartsStale, false) }

func (cv *clusterView) groupStaleReaders(config *view.Change, changed sets.Set[string], pods []view.User) map[object.Ref]staleReader {
	readers := map[object.Ref]staleReader{}
	for _, p := range pods {
		isRestarted := cv.FindChange(p.Owner).EndsAllPods()
		if !p.IsRunning() || p.Owner.Group == "batch" || (isRestarted && !mayStorePassword(config, p)) || cv.Deletes(p.Owner) {
			continue
		}
		spec := fields.MapAt(p.Object, "spec")
		stale := links.FindKeysReadAtStart(spec, p.Links, changed)
		r := readers[p.Owner]
		r.readsAtStart = r.readsAtStart || len(stale) > 0
		if len(stale) == 0 && cv.restartsStale() {
			stale = links.FindKeysRead(spec, p.Links, changed)
		}
		if len(stale) > 0 {
			r.pods = append(r.pods, p)
			r.keys = r.keys.Union(stale)
			readers[p.Owner] = r
		}
	}
	return readers
}

func (cv *clusterView) findStaleReaders(
	ctx context.Context, config *view.Change, changed sets.Set[string], pods []view.User,
) (out []finding) {
	readers := cv.groupStaleReaders(config, changed, pods)
	for _, owner := range sortRefs(readers) {
		r := readers[owner]
		pod := r.pods[len(r.pods)-1]
		body, err := cv.FindAfter(ctx, owner)
		if err != nil || body == nil { // the annotations of the Pod decide
			body = pod.Object
		}
		keepsPassword := mayStorePassword(config, pod) && r.readsAtStart && r.hasOldValue(config)
		c := cv.FindChange(owner)
		if c.EndsAllPods() || cv.readReloader(owner, body).Watches(config.Ref, config.After, true) {
			if keepsPassword {
				out = append(out, inform(owner, "gets the new %s of Secret %s, but a database on its PVC may keep its old password",
					wording.List(sets.List(r.keys), maxNames), config.Ref.Name).causedBy(config))
			}
			continue
		}
		n := len(r.pods)
		if c != nil && c.RestartsPods() {
			n = min(n, c.ReadPartition())
		}
		f := r.describe(owner, n, config)
		if keepsPassword {
			f.text += ". A database on its PVC may keep its old password after a restart too"
		}
		if c == nil || !c.RestartsPods() { // otherwise the user's partition decides
			f.text += cv.adviseRestart(owner, body, pod.Ref)
		}
		out = append(out, f.causedBy(config))
	}
	return out
}

// adviseRestart returns a further sentence, or "".
func (cv *clusterView) adviseRestart(owner object.Ref, body map[string]any, pod object.Ref) string {
	if !cv.restartsStale() {
		if cv.plan.RestartsStale != nil && cv.FindPlanned(owner) != nil && plan.CanRestart(owner, body) {
			return ". To restart it, use --restart-stale or spec.restartStale"
		}
		return ""
	}
	if commands := plan.SpellRestart(cv.plan.Commands, owner, body, pod); commands != "" {
		return ". To restart it: " + commands
	}
	return ""
}

// mayStorePassword reports whether the reader of a Secret writes to a PVC. That of a running Pod is bound.
func mayStorePassword(config *view.Change, reader view.User) bool {
	return config.Is(kinds.Secret) && len(kinds.ListWrittenClaims(reader.Ref, reader.Object)) > 0
}

func (r staleReader) hasOldValue(config *view.Change) bool {
	return slices.ContainsFunc(r.keys.UnsortedList(), func(key string) bool { return links.ReadKey(config.Before, key) != nil })
}

func (r staleReader) describe(owner object.Ref, pods int, config *view.Change) finding {
	verb := "doesn't get the new"
	switch {
	case !r.readsAtStart:
		verb = "may not read the new"
	case r.hasOldValue(config):
		verb = "keeps the old"
	}
	until := "its " + wording.Count(pods, "Pod") + " restart"
	if owner.GroupKind() == kinds.Pod {
		until = "it restarts"
	} else if pods == 1 {
		until = "its Pod restarts"
	}
	return inform(owner, "%s %s of %s %s until %s",
		verb, wording.List(sets.List(r.keys), maxNames), config.Ref.Kind, config.Ref.Name, until)
}
