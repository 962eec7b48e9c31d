package links

import (
	"cmp"
	"path"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Setting is a key of a ConfigMap or a Secret, or a variable whose value stands in its workload.
type Setting struct {
	Holder object.Ref
	Key    string
}

// Slots has the settings that containers read, by the name of the variable or the path of the file.
type Slots map[string]sets.Set[Setting]

// Add adds the settings of a workload. listKeys returns the keys of a ConfigMap or a Secret that is read as a whole.
func (s Slots) Add(workload object.Ref, body map[string]any, listKeys func(object.Ref) []string) {
	pod := kinds.PodSpec(workload, body)
	for _, container := range kinds.Containers(pod) {
		for _, variable := range fields.MapsAt(container, "env") {
			if name := fields.TextAt(variable, "name"); variable["valueFrom"] == nil {
				s.insert(name, Setting{workload, name})
			}
		}
	}
	mounts := IndexMounts(pod)
	for _, l := range Find(workload, body) {
		switch {
		case !l.IsSetting():
		case l.Use == AsVariable:
			s.insert(nameVariable(l), Setting{l.Target, fields.TextAt(l.Mapping, "key")})
		case l.Use == AsEnvFrom:
			for _, key := range listKeys(l.Target) {
				s.insert(fields.TextAt(l.Parent, "prefix")+key, Setting{l.Target, key})
			}
		default:
			s.addFiles(l, mounts[fields.TextAt(l.Holder, "name")], listKeys)
		}
	}
}

func (s Slots) insert(slot string, setting Setting) {
	if s[slot] == nil {
		s[slot] = sets.New[Setting]()
	}
	s[slot].Insert(setting)
}

// nameVariable returns the name of the variable that has a link.
func nameVariable(l Link) string {
	for _, variable := range fields.MapsAt(l.Holder, "env") {
		if object.Equal(variable["valueFrom"], l.Parent) {
			return fields.TextAt(variable, "name")
		}
	}
	return ""
}

func (s Slots) addFiles(volume Link, mounts []map[string]any, listKeys func(object.Ref) []string) {
	keysByFile := map[string]string{}
	for _, item := range fields.MapsAt(volume.Mapping, "items") {
		keysByFile[path.Clean(fields.TextAt(item, "path"))] = fields.TextAt(item, "key")
	}
	if len(keysByFile) == 0 {
		for _, key := range listKeys(volume.Target) {
			keysByFile[key] = key
		}
	}
	for _, mount := range mounts {
		at := fields.TextAt(mount, "mountPath")
		subPath := path.Clean(cmp.Or(fields.TextAt(mount, "subPath"), "."))
		for file, key := range keysByFile {
			switch subPath {
			case ".":
				s.insert(path.Join(at, file), Setting{volume.Target, key})
			case file:
				s.insert(path.Clean(at), Setting{volume.Target, key})
			}
		}
	}
}

// FindPredecessors maps each setting that takes the slot of exactly one earlier setting to that one.
func (s Slots) FindPredecessors(earlier Slots) map[Setting]Setting {
	found := map[Setting]Setting{}
	for _, slot := range fields.SortedKeys(s) {
		added := s[slot].Difference(earlier[slot]).UnsortedList()
		removed := earlier[slot].Difference(s[slot]).UnsortedList()
		if len(added) == 1 && len(removed) == 1 {
			found[added[0]] = removed[0]
		}
	}
	return found
}
