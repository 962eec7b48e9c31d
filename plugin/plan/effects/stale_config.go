package effects

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/workload"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// findStaleConfig reports running Pods that only read a changed key when they start.
func findStaleConfig(ctx context.Context, w *world) []finding {
	var out []finding
	for _, c := range w.changes {
		if !c.is(configMapKind, secretKind) || !c.isEdit() {
			continue
		}
		changed := findChangedKeys(c)
		if len(changed) == 0 {
			continue
		}
		pods, err := w.listPods(ctx, c.Ref.Namespace)
		if err != nil {
			out = append(out, notChecked(c.Ref, "Pods that keep old values", err))
			continue
		}
		out = append(out, w.findStaleReaders(ctx, c, changed, pods)...)
	}
	return out
}

// readData returns the values of a ConfigMap or Secret.
func readData(body map[string]any) map[string]any {
	data := fields.Copy(fields.MapAt(body, "data"))
	for key, value := range fields.MapAt(body, "binaryData") {
		data[key] = value
	}
	return data
}

func findChangedKeys(c *change) []string {
	before, after := readData(c.before), readData(c.after)
	return slices.DeleteFunc(fields.Keys(before, after), func(key string) bool { return object.Equal(before[key], after[key]) })
}

func (w *world) findStaleReaders(ctx context.Context, config *change, changed []string, pods []pod) []finding {
	owners, keys, counts := bodies{}, map[object.Ref]sets.Set[string]{}, map[object.Ref]int{}
	for _, p := range pods {
		if !p.isRunning() || p.owner.Group == "batch" || w.changed[p.owner].endsAllPods() {
			continue
		}
		if stale := findKeysReadAtStart(fields.MapAt(p.body, "spec"), config.Ref, changed); len(stale) > 0 {
			owners[p.owner], keys[p.owner] = p.body, keys[p.owner].Union(stale)
			counts[p.owner]++
		}
	}
	var out []finding
	for _, owner := range sortRefs(owners) {
		body, _ := w.findAfter(ctx, owner) // without it, the annotations of the Pod decide
		if isReloaded(body, config) || isReloaded(owners[owner], config) {
			continue
		}
		n := counts[owner]
		if c := w.changed[owner]; c != nil && c.RestartsPods() {
			n = min(n, c.readPartition())
		}
		out = append(out, describeStale(owner, n, config, sets.List(keys[owner])).causedBy(config))
	}
	return out
}

func describeStale(owner object.Ref, pods int, config *change, keys []string) finding {
	verb, until, before := "doesn't get the new", "its "+wording.Count(pods, "Pod")+" restart", readData(config.before)
	if slices.ContainsFunc(keys, func(key string) bool { return before[key] != nil }) {
		verb = "keeps the old"
	}
	if owner.GroupKind() == podKind {
		until = "it restarts"
	} else if pods == 1 {
		until = "its Pod restarts"
	}
	return inform(owner, "%s %s of %s %s until %s", verb, wording.List(keys, maxNames), config.Ref.Kind, config.Ref.Name, until)
}

// findKeysReadAtStart returns the keys that a Pod reads by env, envFrom or subPath. The kubelet
// updates other mounts.
func findKeysReadAtStart(pod map[string]any, config object.Ref, keys []string) sets.Set[string] {
	found := sets.New[string]()
	for _, r := range workload.References(pod) {
		if r.Kind != config.Kind || r.Name != config.Name {
			continue
		}
		for _, key := range keys {
			isOverridden := slices.ContainsFunc(fields.MapsAt(r.Parent, "env"), func(v map[string]any) bool { return v["name"] == r.Prefix+key })
			if r.Use == workload.AsVariable && slices.Contains(r.Keys, key) || r.Use == workload.AsEnvFrom && !isOverridden ||
				r.Use == workload.AsVolume && isMountedBySubPath(pod, r, key) {
				found.Insert(key)
			}
		}
	}
	return found
}

func isMountedBySubPath(pod map[string]any, volume workload.Reference, key string) bool {
	var files []string
	if len(volume.Keys) == 0 {
		files = []string{key}
	}
	for _, item := range fields.MapsAt(volume.Source, "items") {
		if item["key"] == key {
			files = append(files, path.Clean(fields.TextAt(item, "path")))
		}
	}
	for _, mount := range listMounts(pod, fields.TextAt(volume.Parent, "name")) {
		sub := path.Clean(fields.TextAt(mount, "subPath"))
		if slices.ContainsFunc(files, func(file string) bool { return file == sub || strings.HasPrefix(file, sub+"/") }) {
			return true
		}
	}
	return false
}

// listMounts returns the mounts of a volume in all containers.
func listMounts(pod map[string]any, volume string) []map[string]any {
	var all []map[string]any
	for _, container := range workload.Containers(pod) {
		all = append(all, fields.MapsAt(container, "volumeMounts")...)
	}
	return slices.DeleteFunc(all, func(mount map[string]any) bool { return mount["name"] != volume })
}

// isReloaded reports whether an annotation makes Stakater's Reloader or Wave restart a workload.
func isReloaded(owner map[string]any, config *change) bool {
	const reloader = "reloader.stakater.com/"
	kind := strings.ToLower(config.Ref.Kind)
	read := func(body map[string]any, key string) string {
		return fields.TextAt(body, "metadata", "annotations", key)
	}
	names := func(key string) bool {
		return slices.ContainsFunc(splitList(read(owner, key)), func(pattern string) bool {
			matches, err := regexp.MatchString("^(?:"+pattern+")$", config.Ref.Name)
			return err == nil && matches
		})
	}
	switch {
	case read(owner, "wave.pusher.com/update-on-config-change") == "true":
		return true
	case read(config.after, reloader+"ignore") == "true", names(kind + "s.exclude." + reloader + "reload"):
		return false
	}
	return read(owner, reloader+"auto") == "true" || read(owner, kind+"."+reloader+"auto") == "true" || names(kind+"."+reloader+"reload") ||
		read(owner, reloader+"search") == "true" && read(config.after, reloader+"match") == "true"
}
