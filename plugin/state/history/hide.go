package history

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// generatedSuffix matches the hash that kustomize appends to a name, and kapp's version.
var generatedSuffix = regexp.MustCompile(`(-[2456789bcdfghkmt]{10}|-ver-\d+)$`)

// FindFamily is equal for objects that replace each other under generated names.
func FindFamily(ref object.Ref) object.Ref {
	ref.Name = generatedSuffix.ReplaceAllString(ref.Name, "")
	return ref
}

// hiddenPlace is a place that one version of an object hides. anchored finds it in other versions.
type hiddenPlace struct{ path, anchored object.Path }

// hider replaces values by hashes in all places that the user's files hide. It doesn't apply the password rule, since
// a password needs its copy first. See Exposure.
type hider struct {
	history *History
	places  map[object.Ref][]hiddenPlace
	// hasDesired has the families whose places include those of the desired objects.
	hasDesired map[object.Ref]bool
	// contents returns the known contents of each object.
	contents func() map[object.Ref][]state.Entry
}

func (h *History) newHider() hider {
	x := hider{history: h, places: map[object.Ref][]hiddenPlace{}, hasDesired: map[object.Ref]bool{}}
	x.contents = sync.OnceValue(h.groupContents)
	for _, e := range h.unseen {
		paths := e.Outlines.Exclude(e.Hidden)
		if len(paths) > 0 {
			x.addPlaces(FindFamily(e.Key.Ref()), e.LastApplied(), paths)
		}
	}
	return x
}

func (h *History) groupContents() map[object.Ref][]state.Entry {
	contents := map[object.Ref][]state.Entry{}
	for _, e := range h.bodies {
		contents[e.Key.Ref()] = append(contents[e.Key.Ref()], e)
	}
	return contents
}

func (x hider) addPlaces(family object.Ref, body map[string]any, paths []object.Path) {
	for i, anchored := range mask.AnchorEach(body, paths) {
		x.places[family] = append(x.places[family], hiddenPlace{paths[i], anchored})
	}
}

// listPlaces returns the places that any version of an object hides.
func (x hider) listPlaces(ref object.Ref) []hiddenPlace {
	family := FindFamily(ref)
	if !x.hasDesired[family] {
		x.hasDesired[family] = true
		for _, desired := range x.history.desired[family] {
			x.addPlaces(family, desired, x.history.hasher.WithoutPasswords().Hidden(desired))
		}
	}
	return x.places[family]
}

// keepOutlines returns the outlines of an entry, except at the places that the user has declared as secret since then.
func (x hider) keepOutlines(e state.Entry) mask.Outlines {
	ref := e.Key.Ref()
	if len(e.Outlines) == 0 {
		return nil
	}
	var paths []object.Path
	for _, p := range x.listPlaces(ref) {
		paths = append(paths, p.anchored)
	}
	return e.Outlines.Unselected(e.LastApplied(), mask.HidePaths(ref, paths))
}

// findPaths returns the paths to hide in one version of an object.
func (x hider) findPaths(ref object.Ref, body map[string]any) (paths []object.Path) {
	isNamedItem := func(step string) bool { return strings.HasPrefix(step, mask.ItemNamed("")) }
	for _, p := range x.listPlaces(ref) {
		// In a list without names, the anchored path selects every item that differs between the
		// versions. That isn't necessary if this version has a hash at the same position.
		if slices.ContainsFunc(p.anchored, isNamedItem) || !mask.IsKeyed(p.path.In(body)) {
			paths = append(paths, p.anchored)
		}
	}
	return paths
}

// hide returns the body of an entry with hashes in all hidden places. It returns nil if the body is
// unknown, or if a value needs a hash and the key is missing. Like the record, it also keeps no body of
// an object that an annotation in the files declares as secret.
func (x hider) hide(e state.Entry) map[string]any {
	body := e.LastApplied()
	ref := e.Key.Ref()
	current := x.history.hasher.WithoutPasswords()
	if body == nil {
		return nil
	}
	if slices.ContainsFunc(x.history.desired[FindFamily(ref)], state.IsHiddenByAnnotation) {
		return nil
	}
	paths := append(x.findPaths(ref, body), current.Hidden(body)...)
	if len(paths) == 0 {
		return body
	}
	hasher := mask.Hasher{
		Key:  current.Key,
		Hide: func(map[string]any) []mask.Rule { return mask.HidePaths(ref, paths) },
	}.WithoutPasswords()
	if len(current.Key) == 0 {
		hasher.Key = []byte("only to find the values")
	}
	keyed, err := hasher.Keyed(body)
	if err != nil {
		return nil
	}
	keepHashes(keyed, body)
	if len(current.Key) == 0 && !object.Equal(keyed, body) {
		return nil
	}
	return keyed
}

// revealPlainValues returns the body of an entry without the hashes whose values another revision has in plain text.
// Equal values then compare as equal, and a rollback needs no kept secret value for them.
func (x hider) revealPlainValues(e state.Entry) map[string]any {
	if len(e.Hidden) == 0 {
		return e.Body
	}
	var others []map[string]any
	for _, other := range x.contents()[e.Key.Ref()] {
		if !slices.EqualFunc(other.Hidden, e.Hidden, slices.Equal) {
			others = append(others, x.hide(other))
		}
	}
	if len(others) == 0 {
		return e.Body
	}
	return x.history.hasher.Reveal(e.Body, e.HiddenPaths(), others...)
}

// FindInSecrets returns the copies of the values of Secrets in the objects of revisions, as far as the History has the key.
func (h *History) FindInSecrets(revisions ...[]state.Entry) *mask.Secrets {
	return state.FindInSecrets(slices.Concat(revisions...), h.hasher)
}

// keepHashes undoes the hashing of values that were hashes before. It changes keyed in place.
func keepHashes(keyed, before any) any {
	if mask.IsKeyed(before) {
		return before
	}
	switch v := keyed.(type) {
	case map[string]any:
		for key, item := range v {
			v[key] = keepHashes(item, object.Child(before, key))
		}
	case []any:
		for i, item := range v {
			v[i] = keepHashes(item, object.Child(before, strconv.Itoa(i)))
		}
	}
	return keyed
}

// findHashes returns the paths of the hashes in a body. Like state.Entry.Hidden, it omits the values of
// a Secret.
func findHashes(body map[string]any) (paths []object.Path) {
	var walk func(value any, at object.Path)
	walk = func(value any, at object.Path) {
		switch v := value.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				if len(at) > 0 || body["kind"] != "Secret" || (key != "data" && key != "stringData") {
					walk(v[key], append(at, key))
				}
			}
		case []any:
			for i, item := range v {
				walk(item, append(at, strconv.Itoa(i)))
			}
		default:
			if mask.IsKeyed(value) {
				paths = append(paths, slices.Clone(at))
			}
		}
	}
	walk(body, nil)
	return paths
}
