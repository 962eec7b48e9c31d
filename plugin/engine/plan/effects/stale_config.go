package effects

import (
	"context"
	"maps"
	"path"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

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

// readKey returns one value of a ConfigMap or Secret.
func readKey(body map[string]any, key string) fields.Value {
	value := fields.Get(fields.MapAt(body, "binaryData"), key)
	if value.OK {
		return value
	}
	return fields.Get(fields.MapAt(body, "data"), key)
}

// listKeys returns the keys of ConfigMaps or Secrets.
func listKeys(all ...map[string]any) sets.Set[string] {
	keys := sets.New[string]()
	for _, body := range all {
		for _, field := range []string{"data", "binaryData"} {
			for key := range fields.MapAt(body, field) {
				keys.Insert(key)
			}
		}
	}
	return keys
}

func findChangedKeys(c *view.Change) sets.Set[string] {
	keys := listKeys(c.Before, c.After)
	maps.DeleteFunc(keys, func(key string, _ sets.Empty) bool {
		return object.Equal(readKey(c.Before, key).V, readKey(c.After, key).V)
	})
	return keys
}

func (cv *clusterView) findStaleReaders(
	ctx context.Context, config *view.Change, changed sets.Set[string], pods []view.User,
) []finding {
	owners := view.Bodies{}
	keys := map[object.Ref]sets.Set[string]{}
	counts := map[object.Ref]int{}
	stores := map[object.Ref]bool{}
	for _, p := range pods {
		isRestarted := cv.FindChange(p.Owner).EndsAllPods()
		if !p.IsRunning() || p.Owner.Group == "batch" || (isRestarted && !mayStorePassword(config, p)) || cv.Deletes(p.Owner) {
			continue
		}
		stale := findKeysReadAtStart(fields.MapAt(p.Object, "spec"), p.Links, changed)
		if len(stale) > 0 {
			owners[p.Owner] = p.Object
			keys[p.Owner] = keys[p.Owner].Union(stale)
			counts[p.Owner]++
			stores[p.Owner] = mayStorePassword(config, p)
		}
	}
	var out []finding
	for _, owner := range sortRefs(owners) {
		body, err := cv.FindAfter(ctx, owner)
		if err != nil || body == nil { // the annotations of the Pod decide
			body = owners[owner]
		}
		names := sets.List(keys[owner])
		isReplaced := func(key string) bool { return readKey(config.Before, key).V != nil }
		keepsPassword := stores[owner] && slices.ContainsFunc(names, isReplaced)
		c := cv.FindChange(owner)
		if c.EndsAllPods() || cv.readReloader(owner, body).watches(config, true) {
			if keepsPassword {
				out = append(out, inform(owner, "gets the new %s of Secret %s, but a database on its PVC may keep its old password",
					wording.List(names, maxNames), config.Ref.Name).causedBy(config))
			}
			continue
		}
		n := counts[owner]
		if c != nil && c.RestartsPods() {
			n = min(n, c.ReadPartition())
		}
		f := describeStale(owner, n, config, names)
		if keepsPassword {
			f.text += ". A database on its PVC may keep its old password after a restart too"
		}
		out = append(out, f.causedBy(config))
	}
	return out
}

// mayStorePassword reports whether the reader of a Secret writes to a PVC. That of a running Pod is bound.
func mayStorePassword(config *view.Change, reader view.User) bool {
	return config.Is(kinds.Secret) && len(kinds.ListWrittenClaims(reader.Ref, reader.Object)) > 0
}

func describeStale(owner object.Ref, pods int, config *view.Change, keys []string) finding {
	verb := "doesn't get the new"
	until := "its " + wording.Count(pods, "Pod") + " restart"
	if slices.ContainsFunc(keys, func(key string) bool { return readKey(config.Before, key).V != nil }) {
		verb = "keeps the old"
	}
	if owner.GroupKind() == kinds.Pod {
		until = "it restarts"
	} else if pods == 1 {
		until = "its Pod restarts"
	}
	return inform(owner, "%s %s of %s %s until %s",
		verb, wording.List(keys, maxNames), config.Ref.Kind, config.Ref.Name, until)
}

// findKeysReadAtStart returns the keys that a Pod reads by env, envFrom or subPath. The kubelet
// updates other mounts.
func findKeysReadAtStart(pod map[string]any, references []links.Link, keys sets.Set[string]) sets.Set[string] {
	found := sets.New[string]()
	mounts := sync.OnceValue(func() map[string][]map[string]any { return indexMounts(pod) })
	for _, r := range references {
		var read []string
		switch r.Use {
		case links.AsVariable:
			read = r.Keys
		case links.AsEnvFrom:
			overridden := sets.New[string]()
			for _, variable := range fields.MapsAt(r.Holder, "env") {
				overridden.Insert(fields.TextAt(variable, "name"))
			}
			read = slices.DeleteFunc(keys.UnsortedList(), func(key string) bool {
				return overridden.Has(fields.TextAt(r.Parent, "prefix") + key)
			})
		case links.AsVolume:
			read = listSubPathKeys(r, mounts()[fields.TextAt(r.Holder, "name")])
		}
		for _, key := range read {
			if keys.Has(key) {
				found.Insert(key)
			}
		}
	}
	return found
}

// listSubPathKeys returns the keys of a volume that are mounted by subPath, alone or with their directory.
func listSubPathKeys(volume links.Link, mounts []map[string]any) []string {
	subPaths := sets.New[string]()
	for _, mount := range mounts {
		subPaths.Insert(path.Clean(fields.TextAt(mount, "subPath")))
	}
	if len(volume.Keys) == 0 {
		return subPaths.UnsortedList()
	}
	var keys []string
	for _, item := range fields.MapsAt(volume.Mapping, "items") {
		for file := path.Clean(fields.TextAt(item, "path")); file != path.Dir(file); file = path.Dir(file) {
			if subPaths.Has(file) {
				keys = append(keys, fields.TextAt(item, "key"))
			}
		}
	}
	return keys
}

// indexMounts returns the mounts of all containers by their volume.
func indexMounts(pod map[string]any) map[string][]map[string]any {
	index := map[string][]map[string]any{}
	for _, container := range kinds.Containers(pod) {
		for _, mount := range fields.MapsAt(container, "volumeMounts") {
			index[fields.TextAt(mount, "name")] = append(index[fields.TextAt(mount, "name")], mount)
		}
	}
	return index
}
