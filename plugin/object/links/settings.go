package links

import (
	"maps"
	"path"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// IsSetting reports whether containers read the target, and it is a ConfigMap or a Secret.
func (l Link) IsSetting() bool {
	return l.IsContent() && l.Target.GroupKind() != kinds.PersistentVolumeClaim
}

// ReadKey returns one value of a ConfigMap or Secret, or nil.
func ReadKey(body map[string]any, key string) any {
	if value := object.Field(body, "binaryData", key); value != nil {
		return value
	}
	return object.Field(body, "data", key)
}

// ListKeys returns the keys of ConfigMaps or Secrets.
func ListKeys(all ...map[string]any) sets.Set[string] {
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

// FindChangedKeys compares two versions of a ConfigMap or Secret. Neither has stringData.
func FindChangedKeys(before, after map[string]any) sets.Set[string] {
	keys := ListKeys(before, after)
	maps.DeleteFunc(keys, func(key string, _ sets.Empty) bool {
		return object.Equal(ReadKey(before, key), ReadKey(after, key))
	})
	return keys
}

// FindKeysReadAtStart returns those keys of one object that a Pod reads by env, envFrom or subPath. references are the
// Pod's links to that object. The kubelet updates other mounts.
func FindKeysReadAtStart(pod map[string]any, references []Link, keys sets.Set[string]) sets.Set[string] {
	found := sets.New[string]()
	mounts := sync.OnceValue(func() map[string][]map[string]any { return IndexMounts(pod) })
	for _, r := range references {
		switch r.Use {
		case AsVariable:
			found.Insert(r.Keys...)
		case AsEnvFrom:
			overridden := sets.New[string]()
			for _, variable := range fields.MapsAt(r.Holder, "env") {
				overridden.Insert(fields.TextAt(variable, "name"))
			}
			found.Insert(slices.DeleteFunc(keys.UnsortedList(), func(key string) bool {
				return overridden.Has(fields.TextAt(r.Parent, "prefix") + key)
			})...)
		case AsVolume:
			found.Insert(listSubPathKeys(r, mounts()[fields.TextAt(r.Holder, "name")])...)
		}
	}
	return found.Intersection(keys)
}

// ReadsAtStart reports whether FindKeysReadAtStart may find any key.
func ReadsAtStart(pod map[string]any, references []Link) bool {
	hasSubPath := func(mount map[string]any) bool { return fields.TextAt(mount, "subPath") != "" }
	return slices.ContainsFunc(references, func(r Link) bool {
		return r.Use != AsVolume || slices.ContainsFunc(IndexMounts(pod)[fields.TextAt(r.Holder, "name")], hasSubPath)
	})
}

// FindKeysRead is like FindKeysReadAtStart, but also has the keys of volumes that are mounted whole.
func FindKeysRead(pod map[string]any, references []Link, keys sets.Set[string]) sets.Set[string] {
	found := FindKeysReadAtStart(pod, references, keys)
	mounts := IndexMounts(pod)
	isWhole := func(mount map[string]any) bool { return fields.TextAt(mount, "subPath") == "" }
	for _, r := range references {
		if r.Use != AsVolume || !slices.ContainsFunc(mounts[fields.TextAt(r.Holder, "name")], isWhole) {
			continue
		}
		if len(r.Keys) == 0 {
			return keys
		}
		found.Insert(r.Keys...)
	}
	return found.Intersection(keys)
}

// GroupSettings returns the links of a workload to each ConfigMap and Secret that its containers read.
func GroupSettings(ref object.Ref, body map[string]any) map[object.Ref][]Link {
	groups := map[object.Ref][]Link{}
	for _, l := range Find(ref, body) {
		if l.IsSetting() {
			groups[l.Target] = append(groups[l.Target], l)
		}
	}
	return groups
}

// listSubPathKeys returns the keys of a volume that are mounted by subPath, alone or with their directory.
func listSubPathKeys(volume Link, mounts []map[string]any) []string {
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

// IndexMounts returns the mounts of all containers by their volume.
func IndexMounts(pod map[string]any) map[string][]map[string]any {
	index := map[string][]map[string]any{}
	for _, container := range kinds.Containers(pod) {
		for _, mount := range fields.MapsAt(container, "volumeMounts") {
			index[fields.TextAt(mount, "name")] = append(index[fields.TextAt(mount, "name")], mount)
		}
	}
	return index
}
