package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Leaf is a value that isn't a mapping with keys. A list is one leaf.
type Leaf struct {
	Keys  []string
	Value any
}

// Leaves returns the leaves of settings or values by their dotted path.
func Leaves(values map[string]any) map[string]Leaf {
	all := map[string]Leaf{}
	var walk func(m map[string]any, above []string, path string)
	walk = func(m map[string]any, above []string, path string) {
		for key, value := range m {
			keys := append(slices.Clone(above), key)
			below, _ := value.(map[string]any)
			if len(below) > 0 {
				walk(below, keys, Below(path, key))
			} else {
				all[Below(path, key)] = Leaf{keys, value}
			}
		}
	}
	walk(values, nil, "")
	return all
}

// Below returns the dotted path of a key.
func Below(path, key string) string {
	if key == "" || strings.Contains(key, ".") {
		key = strconv.Quote(key)
	}
	return strings.TrimPrefix(path+"."+key, ".")
}

// In returns the value at the leaf's path in other values.
func (l Leaf) In(values map[string]any) (value any, found bool) {
	value = values
	for _, key := range l.Keys {
		m, _ := value.(map[string]any)
		value, found = m[key]
		if !found {
			return nil, false
		}
	}
	return value, true
}

// Unset is the text of a missing value.
const Unset = "(unset)"

// Text returns the value at the leaf's path as JSON on one line, or Unset.
func (l Leaf) Text(values map[string]any) string {
	value, found := l.In(values)
	if !found {
		return Unset
	}
	return ValueText(value)
}

// ValueText returns a value as JSON on one line.
func ValueText(value any) string {
	text, err := object.EncodeJSON(value)
	if err != nil {
		return fmt.Sprint(value) // a number that JSON doesn't have
	}
	return string(text)
}

// ValueChange is a changed value. Its texts are results of Leaf.Text.
type ValueChange struct {
	Path, Old, New string
	// UnmaskedOld and UnmaskedNew may be secrets.
	UnmaskedOld, UnmaskedNew string
}

// String returns "PATH: OLD → NEW".
func (c ValueChange) String() string { return c.Path + ": " + c.Old + " → " + c.New }

// ValueChanges lists the changed values. It prints the result of mask, so a
// changed secret is listed without its values.
func ValueChanges(before, after map[string]any, mask func(map[string]any) map[string]any) []ValueChange {
	was := mask(before)
	is := mask(after)
	all := Leaves(was)
	maps.Copy(all, Leaves(is))
	var changes []ValueChange
	for _, path := range slices.Sorted(maps.Keys(all)) {
		l := all[path]
		c := ValueChange{
			Path:        path,
			Old:         l.Text(was),
			New:         l.Text(is),
			UnmaskedOld: l.Text(before),
			UnmaskedNew: l.Text(after),
		}
		isChanged := c.Old != c.New || c.UnmaskedOld != c.UnmaskedNew
		isMapping := c.Old[0] == '{' && c.New[0] == '{'
		if isChanged && !isMapping {
			changes = append(changes, c)
		}
	}
	return changes
}

// ValuesOf lists the values of an application with their origins.
func ValuesOf(i *Instance) *Values {
	all := &Values{Items: []Value{}}
	leaves := Leaves(i.Values)
	for _, path := range slices.Sorted(maps.Keys(leaves)) {
		from := cmp.Or(i.Origins[path], "unknown")
		all.Items = append(all.Items, Value{Path: path, Value: leaves[path].Value, From: from})
	}
	return all
}
