package mask

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// keyedPrefix is the prefix of a keyed hash that replaces a value.
const keyedPrefix = "hmac:"

// Keyed returns a copy in which secret values are replaced by keyed hashes. A keyed
// hash is "hmac:" and the lower-case hex of the value's HMAC-SHA256. These values are
// replaced:
//
//   - The values of a Secret. The hash covers the decoded bytes, so base64 in data and
//     text in stringData have the same hash. Values stay in data or stringData.
//   - Values that Hide selects, values that contain one of Secrets, the credentials of a
//     PackageRepository, annotations and labels that reveal a hidden value, and fields
//     with a password. The hash covers the value's JSON.
//
// In other objects, base64 fields are put on one line. If there are secret values and
// no key, Keyed returns ErrNoHashKey.
//
// A record may store the result. Two objects can also be compared by their results.
func (h Hasher) Keyed(body map[string]any) (map[string]any, error) {
	secret := isSecretObject(body)
	hidden := h.listHidingRules(body)
	if !secret && len(hidden) == 0 {
		return object.Normalise(body), nil
	}
	out := object.Copy(body)
	seen := map[string]bool{}
	hashed := secret
	if secret && len(h.Key) > 0 {
		w := walk{rules: secretRules(), replace: h.hashBytes, seen: seen}
		w.applyKindRules(out, kindOr(out, kindName{}), nil)
	} else if !secret {
		out = object.Normalise(out)
	}
	exactly := func(v maskedValue) any {
		hashed = true
		return h.hashJSON(v.value)
	}
	w := walk{rules: hidden, replace: exactly, seen: seen}
	w.applyKindRules(out, kindOr(out, kindName{}), nil)
	if hashed && len(h.Key) == 0 {
		return nil, fmt.Errorf("%s: %w", object.RefOf(body), ErrNoHashKey)
	}
	return out, nil
}

// listHidingRules returns mask rules for the secret values of an object: the rules of Hide, and
// the paths of other secret values. It leaves out the values of a Secret, which are
// hashed differently.
func (h Hasher) listHidingRules(body map[string]any) []Rule {
	var rules []Rule
	if h.Hide != nil {
		rules = slices.Clone(h.Hide(body))
	}
	if !h.onlyRules {
		rules = append(rules, findCredentialRules(body)...)
		rules = append(rules, HidePaths(object.RefOf(body), h.Secrets.paths(body))...)
		rules = append(rules, HidePaths(object.RefOf(body), findDisclosingPaths(body, rules))...)
		rules = append(rules, HidePaths(object.RefOf(body), h.outlinePasswords(body).Paths())...)
	}
	if !isSecretObject(body) {
		return rules
	}
	var out []Rule
	for _, rule := range rules {
		rule.Paths = slice.Filter(rule.Paths, func(p object.Path) bool {
			return len(p) == 0 || (p[0] != "data" && p[0] != "stringData")
		})
		if len(rule.Paths) > 0 {
			out = append(out, rule)
		}
	}
	return out
}

// Hidden returns the sorted paths of the values that are hashed with the key, except
// the values of a Secret. The record stores them. A reader without the rules and
// secrets can then mask the same values.
func (h Hasher) Hidden(body map[string]any) []object.Path {
	var out []object.Path
	for _, rule := range h.listHidingRules(body) {
		out = append(out, rule.Paths...)
	}
	slices.SortFunc(out, slices.Compare)
	return slices.CompactFunc(out, slices.Equal)
}

// HidePaths creates mask rules from the paths that a record has stored for an object.
func HidePaths(of object.Ref, paths []object.Path) []Rule {
	if len(paths) == 0 {
		return nil
	}
	return []Rule{{Group: of.Group, Kind: of.Kind, Paths: paths}}
}

// Reveal returns a copy of a recorded body in which keyed hashes are replaced by the
// original values, as far as the bodies in from contain them. rules select the values
// in these bodies. Other hashes stay, and so do all hashes if there is no key.
func (h Hasher) Reveal(recorded map[string]any, rules []Rule, from ...map[string]any) map[string]any {
	known := map[string]any{}
	for _, body := range from {
		if body == nil || len(h.Key) == 0 {
			continue
		}
		w := walk{rules: rules, seen: map[string]bool{}, replace: func(v maskedValue) any {
			known[h.hashJSON(v.value)] = v.value
			return nil
		}}
		body = object.Normalise(object.Copy(body)) // the walk changes the body
		w.applyKindRules(body, kindOr(body, kindName{}), nil)
	}
	return revealAll(recorded, func(hash string) (any, bool) {
		v, ok := known[hash]
		return v, ok
	})
}

// revealAll copies a body and replaces the hashes for which known returns a value.
func revealAll(body map[string]any, known func(hash string) (any, bool)) map[string]any {
	var walk func(v any) any
	walk = func(v any) any {
		switch v := v.(type) {
		case map[string]any:
			out := make(map[string]any, len(v))
			for k, item := range v {
				out[k] = walk(item)
			}
			return out
		case []any:
			out := make([]any, len(v))
			for i, item := range v {
				out[i] = walk(item)
			}
			return out
		case string:
			found, ok := known(v)
			if ok && IsKeyed(v) {
				return found
			}
		}
		return v
	}
	out, _ := walk(body).(map[string]any)
	return out
}

// IsKeyed reports whether a value has the form of a keyed hash.
func IsKeyed(value any) bool {
	text, _ := value.(string)
	digits, ok := strings.CutPrefix(text, keyedPrefix)
	if !ok || len(digits) != hex.EncodedLen(sha256.Size) {
		return false
	}
	return strings.Trim(digits, "0123456789abcdef") == ""
}

// hashJSON returns the keyed hash of a value's JSON. Values with a different notation or
// type have different hashes.
func (h Hasher) hashJSON(value any) string {
	data, err := json.Marshal(value)
	if err != nil {
		data = nil // not JSON: hashing the whole body fails too
	}
	return keyedPrefix + h.hashDigits(append([]byte(jsonPrefix), data...))
}

// isSecretObject reports whether the values of an object are hashed like those of a
// Secret. This applies to Secret, and to kinds named Secret in other groups if they
// have data or stringData. It doesn't depend on mask rules, because a stored hash must
// have the same meaning for all users.
func isSecretObject(body map[string]any) bool {
	gvk := object.GVKOf(body)
	if !strings.EqualFold(gvk.Kind, "Secret") {
		return false
	}
	return gvk.Group == "" || body["data"] != nil || body["stringData"] != nil
}

func (h Hasher) hashBytes(v maskedValue) any {
	data, ok := v.bytes()
	if !ok {
		data = nil // not JSON: hashing the whole body fails too
	}
	return keyedPrefix + h.hashDigits(data)
}
