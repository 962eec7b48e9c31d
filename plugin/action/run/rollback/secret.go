package rollback

import (
	"encoding/base64"
	"maps"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// reveal returns the body of an entry with those values of other versions that match its hashes.
func (r *Restoration) reveal(e state.Entry, from ...map[string]any) map[string]any {
	hasher := r.newKeyHasher()
	return revealSecret(hasher, hasher.Reveal(e.LastApplied(), e.HiddenPaths(), from...), from...)
}

// listPlaceholders returns a Secret with the keys that the last apply has left empty, or nil. The planner keeps the values
// that others have put there.
func (r *Restoration) listPlaceholders(recorded map[string]any) map[string]any {
	if !object.IsSecret(recorded) {
		return nil
	}
	data := map[string]any{}
	for _, field := range []string{"data", "stringData"} {
		for key, hash := range fields.MapAt(recorded, field) {
			if r.newKeyHasher().IsEmpty(hash) {
				data[key] = ""
			}
		}
	}
	return map[string]any{"apiVersion": "v1", "kind": "Secret", "data": data}
}

// revealEarlier replaces further hashes in the body of an entry by the values of findEarlier.
func (r *Restoration) revealEarlier(e state.Entry, body, live map[string]any) map[string]any {
	values := r.findEarlier(e, live)
	return r.newKeyHasher().Fill(values.Reveal(body), e.Outlines, values.AsPasswords(), r.destination.passwords())
}

// findEarlier returns the kept values, those of snapshots, and the live values at other places.
// An object outside a namespace has no kept values. It gets those of the Secrets that it repeats.
func (r *Restoration) findEarlier(e state.Entry, live map[string]any) mask.Originals {
	hasher := r.newKeyHasher()
	values := e.FindOriginals(live, hasher)
	for _, snapshot := range r.destination.Snapshots[e.Key.Ref()] {
		maps.Copy(values, e.FindOriginals(snapshot, hasher))
	}
	for namespace, kept := range r.destination.Earlier {
		switch e.Key.Namespace {
		case namespace:
			maps.Copy(values, kept)
		case "":
			maps.Copy(values, hasher.AsFields(kept))
		}
	}
	return values
}

func (r *Restoration) newKeyHasher() mask.Hasher { return mask.Hasher{Key: r.destination.HashKey} }

// revealSecret replaces the hashes in a recorded Secret by values from other versions of it with
// the same hash. It keeps data and stringData separate, so that the content hash of the object
// doesn't change.
func revealSecret(h mask.Hasher, recorded map[string]any, from ...map[string]any) map[string]any {
	if recorded["kind"] != "Secret" || recorded["apiVersion"] != "v1" {
		return recorded
	}
	out := object.Object{Body: recorded}.DeepCopy().Body
	for _, body := range from {
		keyed, err := h.Keyed(object.FoldStringData(body))
		if body == nil || err != nil {
			continue
		}
		values, _ := object.FoldStringData(body)["data"].(map[string]any)
		hashes, _ := keyed["data"].(map[string]any)
		for _, field := range []string{"data", "stringData"} {
			stored, _ := out[field].(map[string]any)
			for key, hash := range stored {
				if hashes[key] == nil || hashes[key] != hash {
					continue
				}
				if value, ok := encodeForField(field, values[key]); ok {
					stored[key] = value
				}
			}
		}
	}
	return out
}

// encodeForField converts a value in data to the encoding of the field.
func encodeForField(field string, value any) (any, bool) {
	if field == "data" {
		return value, true
	}
	text, _ := value.(string)
	raw, err := base64.StdEncoding.DecodeString(text)
	return string(raw), err == nil && utf8.Valid(raw)
}

// containsHash reports whether any value is still a hash.
func containsHash(value any) bool { return object.HasScalar(value, mask.IsKeyed) }
