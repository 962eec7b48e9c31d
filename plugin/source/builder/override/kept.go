package override

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"helm.sh/helm/v4/pkg/strvals"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Kept is a key of --set or one of its variants from an earlier run.
type Kept struct {
	Flag, Key string
	Value     json.RawMessage
	// Replaces is the key of a list or mapping above Key that the flag has replaced whole, or "".
	Replaces string
}

// WithKept returns the values with earlier keys below them. It leaves out the keys that the flags set again.
func (v Values) WithKept(all []Kept) (Values, error) {
	kept := slice.Reject(all, func(k Kept) bool { return v.Sets(k.Key) })
	var setters []setter
	var arguments []string
	isEmptied := map[string]bool{"": true}
	for _, k := range all {
		isInside := func(key string) bool { return len(key) > len(k.Replaces) && Overlap(key, k.Replaces) }
		hasContent := slices.ContainsFunc(kept, func(other Kept) bool { return isInside(other.Key) }) ||
			slices.ContainsFunc(v.Keys, func(other Key) bool { return isInside(other.Key) })
		if isEmptied[k.Replaces] || !hasContent {
			continue
		}
		isEmptied[k.Replaces] = true
		empty := Kept{Flag: k.Flag, Key: k.Replaces, Value: json.RawMessage("{}")}
		if strings.HasPrefix(k.Key, k.Replaces+"[") {
			empty.Value = json.RawMessage("[]")
		}
		setters = append(setters, empty.newSetter())
		arguments = append(arguments, empty.spell())
	}
	for _, k := range kept {
		setters = append(setters, k.newSetter())
		arguments = append(arguments, k.spell())
	}
	v.setters = slices.Concat(setters, v.setters)
	v.Set = slices.Concat(arguments, v.Set)
	err := v.index()
	return v, err
}

// Sets reports whether --set or one of its variants sets a key, a key above it, or one below it.
func (v Values) Sets(key string) bool {
	return slices.ContainsFunc(v.Keys, func(given Key) bool { return Overlap(given.Key, key) })
}

func (k Kept) newSetter() setter {
	return setter{k.Flag, []string{k.Key + "=x"}, func(argument string, into map[string]any) error {
		return strvals.ParseIntoFile(argument, into, func([]rune) (any, error) { return k.decode() })
	}}
}

// decode gives a number the type that its flag gives it. Templates can tell the two apart.
func (k Kept) decode() (value any, err error) {
	if number, err := strconv.ParseInt(string(k.Value), 10, 64); err == nil && k.Flag == FlagSet {
		return number, nil
	}
	err = json.Unmarshal(k.Value, &value)
	return value, err
}

// spell returns an argument of --set, for the program helmfile.
func (k Kept) spell() string {
	text := strings.Replace(string(k.Value), "[]", "{}", 1)
	if value, err := k.decode(); err == nil && strings.HasPrefix(text, `"`) {
		text = strings.NewReplacer(`\`, `\\`, ",", `\,`, "{", `\{`).Replace(fmt.Sprint(value))
	}
	return k.Key + "=" + text
}

// ToKept returns the keys as a later run needs them. Value is nil for a key that --set can't spell.
func (v Values) ToKept() (all []Kept) {
	if len(v.Keys) == 0 {
		return nil
	}
	replaced := v.listReplaced()
	for _, key := range v.Keys {
		k := Kept{Flag: key.Flag, Key: key.Key}
		if i := slices.IndexFunc(replaced, func(above string) bool { return Overlap(above, key.Key) }); i >= 0 {
			k.Replaces = replaced[i]
		}
		if text, err := json.Marshal(key.Typed); err == nil {
			k.Value = text
		}
		again, err := Values{}.WithKept([]Kept{k})
		if err != nil || len(again.Keys) != 1 || again.Keys[0].Item != key.Item || !slices.Equal(again.Keys[0].Path, key.Path) {
			k.Value = nil
		}
		all = append(all, k)
	}
	return all
}

// probeMark is a value that no user has.
const probeMark = "\x00"

// listReplaced returns the outermost lists and mappings that a flag replaces whole. It adds a mark to each, applies the
// flags, and looks which marks are gone.
func (v Values) listReplaced() (keys []string) {
	marked, _ := addMarks(object.Copy(v.merged)).(map[string]any)
	after, err := v.Apply(marked)
	if err != nil { // the flags have been applied to the same types before
		return nil
	}
	var visit func(key string, value any)
	visit = func(key string, value any) {
		switch value := value.(type) {
		case map[string]any:
			if len(value) > 0 && value[probeMark] == nil {
				keys = append(keys, key)
				return
			}
			for name, inner := range value {
				visit(joinKey(key, name), inner)
			}
		case []any:
			if len(value) > 0 && value[len(value)-1] != probeMark {
				keys = append(keys, key)
				return
			}
			for i, item := range value {
				visit(fmt.Sprintf("%s[%d]", key, i), item)
			}
		}
	}
	visit("", after)
	return keys
}

func addMarks(value any) any {
	switch value := value.(type) {
	case map[string]any:
		for name, inner := range value {
			value[name] = addMarks(inner)
		}
		value[probeMark] = true
	case []any:
		for i, item := range value {
			value[i] = addMarks(item)
		}
		return append(value, probeMark)
	}
	return value
}
