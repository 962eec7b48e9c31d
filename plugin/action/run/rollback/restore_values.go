package rollback

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNames limits the lists in messages.
const maxNames = 5

// restoreValues replaces the hashes of an entry with live values, or with earlier ones if the user allows that.
// Otherwise a Secret with other values stays as it is, and any other object gets its current secret values.
// recorded is the last-applied object.
func (r *Restoration) restoreValues(e state.Entry, recorded map[string]any, live Live) {
	ref := e.Key.Ref()
	body := r.fillPasswords(e, r.reveal(e, live.Body, r.listPlaceholders(recorded)), live.Body)
	body = r.fillDocuments(e, body, live.Body)
	current := currentValues{outlines: e.Outlines}
	filled, _ := current.fill(nil, body, recorded, live.Body).(map[string]any)
	var keys []string
	if isSecret(ref) {
		keys = findChangedKeys(body, recorded, live.Body)
	}
	isComparable := live.Err == nil || len(r.destination.Snapshots[ref]) > 0
	if isComparable && (len(keys) > 0 || containsHash(body)) {
		earlier := r.revealEarlier(e, body, live.Body)
		if isSecret(ref) && live.Body != nil {
			earlier = r.keepLostMarks(ref, earlier, live.Body)
		}
		switch {
		case containsHash(earlier):
		case isSecret(ref) && hasSameSecrets(earlier, live.Body, keys):
			r.add(e.WithoutEvident(), earlier)
			return
		case r.destination.RestoresSecrets:
			r.restored = append(r.restored, ref)
			r.add(e.WithoutEvident(), earlier)
			return
		case onlyAddsPasswords(e, current):
			r.add(e.WithoutEvident(), earlier)
			return
		}
		r.restorable[ref] = !containsHash(earlier)
	}
	if len(keys) > 0 {
		r.secrets = append(r.secrets, IrreversibleChange{ref, r.describeChange(wording.List(keys, maxNames), live)})
		r.Kept = append(r.Kept, ref)
		return
	}
	describe := func(paths []object.Path) (names []string) {
		for _, path := range paths {
			names = append(names, path.Describe(e.LastApplied())) // the name of an item may be secret too
		}
		return names
	}
	switch {
	case len(current.lost) > 0 && live.Err != nil:
		r.refuse(e, fmt.Sprintf("the history has only hashes of its secret values, and the live object can't be read: %v", live.Err))
		return
	case len(current.lost) > 0:
		r.refuse(e, "the history has only hashes of secret values that the cluster no longer has: "+wording.List(describe(current.lost), maxNames))
		return
	case len(current.taken) > 0:
		r.secrets = append(r.secrets, IrreversibleChange{ref, r.describeChange(strings.Join(describe(current.taken), ", "), live)})
	}
	for _, path := range current.taken {
		kept := KeptField{Ref: ref, Path: path.Describe(e.LastApplied()), isImage: path[len(path)-1] == "image"}
		r.keptFields[ref] = append(r.keptFields[ref], kept)
	}
	r.add(e.WithoutEvident(), filled)
}

// keepLostMarks gives the labels and annotations of a Secret their live values if the earlier ones are lost. A record
// hashes those that contain one of its values, which may be an ordinary word.
func (r *Restoration) keepLostMarks(ref object.Ref, secret, live map[string]any) map[string]any {
	var edits []fields.Edit
	for _, field := range []string{"labels", "annotations"} {
		for key, value := range fields.MapAt(secret, "metadata", field) {
			if path := fields.Path([]string{"metadata", field, key}); mask.IsKeyed(value) {
				edits = append(edits, fields.Edit{Path: path, To: fields.Lookup(live, path)})
			}
		}
	}
	if len(edits) > 0 {
		r.restorable[ref] = false // so the caller reads the kept values
		r.left = append(r.left, IrreversibleChange{ref, "some labels or annotations stay, because the history has only their hashes"})
	}
	return fields.Apply(secret, edits)
}

// hasSameSecrets reports whether the changed keys of a Secret are files in which only plain settings differ.
func hasSameSecrets(earlier, live map[string]any, keys []string) bool {
	return live != nil && !slices.ContainsFunc(keys, func(key string) bool {
		return !mask.DiffersOnlyInSettings(readSecretValue(earlier, key), readSecretValue(live, key))
	})
}

func readSecretValue(secret map[string]any, key string) string {
	value, _ := object.DecodeBase64(fields.TextAt(object.FoldStringData(secret), "data", key)) // the server only stores base64
	return string(value)
}

// KeptField is a field outside a Secret that keeps its live value, because the revision has only a hash.
type KeptField struct {
	Ref     object.Ref
	Path    string
	isImage bool
}

// ListKeptFields returns those of the selected objects.
func (r *Restoration) ListKeptFields(p *plan.Plan) (kept []KeptField) {
	for _, s := range r.findChangedSecrets(p) {
		kept = append(kept, r.keptFields[s.Ref]...)
	}
	return kept
}

// ListOtherValues returns the objects whose secret values differ from the revision, or are lost.
func (r *Restoration) ListOtherValues() []object.Ref {
	return slices.Concat(r.restored, slices.Collect(maps.Keys(r.restorable)), r.listKeptSecrets())
}

// listKeptSecrets returns the objects that keep other secret values than the revision has.
func (r *Restoration) listKeptSecrets() (refs []object.Ref) {
	for _, s := range r.secrets {
		refs = append(refs, s.Ref)
	}
	return refs
}

func (r *Restoration) describeChange(names string, live Live) string {
	switch {
	case live.isMissing():
		return "it is missing, and has secret values"
	case live.Err != nil:
		return fmt.Sprintf("its values can't be read, so they weren't compared with %s", r.destination.Name)
	case len(r.destination.HashKey) == 0:
		return fmt.Sprintf("the key for hashes is unavailable, so its secret values weren't compared with %s",
			r.destination.Name)
	}
	return fmt.Sprintf("its secret values differ from %s: %s", r.destination.Name, names)
}

// findChangedKeys returns the keys of a Secret that still have a hash, and those that a later apply
// has added. The value of such a key would be lost for good.
func findChangedKeys(desired, recorded, live map[string]any) (keys []string) {
	values := func(body map[string]any) map[string]any {
		out := fields.Copy(fields.MapAt(body, "data"))
		for key, value := range fields.MapAt(body, "stringData") {
			out[key] = value
		}
		return out
	}
	want := values(desired)
	applied := values(recorded)
	have := values(live)
	for _, key := range fields.Keys(want, applied) {
		if mask.IsKeyed(want[key]) || (want[key] == nil && have[key] != nil) {
			keys = append(keys, key)
		}
	}
	return keys
}

// currentValues replaces hashes with the live values at the same place.
type currentValues struct {
	outlines mask.Outlines
	// taken has the places that got a live value, and lost those without one.
	taken, lost []object.Path
}

// fill returns a copy of a value without hashes. recorded and live are the values at the same place.
func (c *currentValues) fill(at object.Path, value, recorded, live any) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for _, key := range fields.SortedKeys(v) {
			out[key] = c.fill(append(slices.Clip(at), key), v[key], object.Field(recorded, key), object.Field(live, key))
		}
		return out
	case []any:
		out := make([]any, len(v))
		findRecorded := matchItems(v, recorded)
		findLive := matchItems(v, live)
		for i, item := range v {
			recordedItem := findRecorded(i)
			liveItem := findLive(i)
			switch {
			case mask.IsKeyed(item) && liveItem != item:
				liveItem = argumentList{items: v, at: at, outlines: c.outlines}.findLive(i, recorded, live)
			case itemName(item) == "" && !containsHash(recordedItem):
				liveItem = nil // only the position is the same, so it may be another item
			}
			out[i] = c.fill(append(slices.Clip(at), strconv.Itoa(i)), item, recordedItem, liveItem)
		}
		return out
	}
	switch {
	case !mask.IsKeyed(value):
		return value
	case live == nil || (mask.IsKeyed(live) && live != value):
		c.lost = append(c.lost, at)
	case live != value: // otherwise a plain value only looks like a hash
		c.taken = append(c.taken, at)
	}
	return live
}

// matchItems returns a function that finds the item for list[i] in another version of the list, or nil. An
// item without a name is found by its position, if both lists have the same length.
func matchItems(list []any, other any) func(i int) any {
	items, _ := other.([]any)
	byName := map[string]any{}
	for _, item := range items { // the last of two variables wins
		byName[itemName(item)] = item
	}
	return func(i int) any {
		name := itemName(list[i])
		if name != "" {
			return byName[name]
		} else if len(items) == len(list) {
			return items[i]
		}
		return nil
	}
}

func itemName(item any) string {
	name, ok := object.Field(item, "name").(string)
	if ok && !mask.IsKeyed(name) {
		return name
	}
	return ""
}
