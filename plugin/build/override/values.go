package override

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/strvals"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Values are the overrides for charts. As in Helm, --set wins over Files, and --set-string over both.
type Values struct {
	Files          []File
	Set, SetString []string
	// Keys has the result of Set and SetString, with one entry for each single value.
	Keys    []Key
	secrets []string
}

// File is a file of --values. It may be encrypted.
type File struct {
	Path string
	Data []byte
}

// Key is one value of --set or --set-string.
type Key struct {
	Item
	// Path has the names in the key, up to the first list.
	Path []string
}

// ParseValues parses the arguments of --set and --set-string.
func ParseValues(set, setString []string) (Values, error) {
	v := Values{Set: set, SetString: setString}
	all, err := v.Apply(nil)
	if err != nil {
		return Values{}, err
	}
	v.secrets = mask.FindInFlags(all)
	texts, err := Values{SetString: setString}.Apply(nil)
	textKeys := appendKeys(nil, Key{}, texts, false)
	v.Keys = appendKeys(nil, Key{Item: Item{Flag: FlagSet}}, all, false)
	for i, key := range v.Keys {
		if slices.ContainsFunc(textKeys, func(k Key) bool { return k.Key == key.Key }) {
			v.Keys[i].Flag = FlagSetString
		}
	}
	return v, err
}

// appendKeys lists the single values below a key.
func appendKeys(all []Key, at Key, value any, inList bool) []Key {
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			next := at
			next.Key = strings.TrimPrefix(at.Key+"."+strings.ReplaceAll(name, ".", `\.`), ".")
			if !inList {
				next.Path = append(slices.Clip(at.Path), name)
			}
			all = appendKeys(all, next, value[name], inList)
		}
	case []any:
		for i, item := range value {
			if next := at; item != nil { // the parser fills the places before an index with nil
				next.Key = fmt.Sprintf("%s[%d]", at.Key, i)
				all = appendKeys(all, next, item, true)
			}
		}
	default:
		at.Value = fmt.Sprint(value)
		all = append(all, at)
	}
	return all
}

// Apply returns the values of a release with Set and SetString. The caller merges Files before.
func (v Values) Apply(values map[string]any) (map[string]any, error) {
	out := map[string]any{}
	maps.Copy(out, object.Copy(values))
	if err := parseInto(out, FlagSet, v.Set, strvals.ParseInto); err != nil {
		return nil, err
	}
	return out, parseInto(out, FlagSetString, v.SetString, strvals.ParseIntoString)
}

// parseInto replaces the errors of Helm's parser, which quote the text after a comma in a value.
func parseInto(values map[string]any, flag string, arguments []string, parse func(string, map[string]any) error) error {
	for _, argument := range arguments {
		key, _, hasValue := strings.Cut(argument, "=")
		switch {
		case !hasValue || key == "":
			return fmt.Errorf("--%s: wanted KEY=VALUE", flag)
		case parse(argument, map[string]any{}) != nil:
			return fmt.Errorf(`--%s %s: wanted KEY=VALUE pairs with commas between them. Write a comma in a value as \,`, flag, key)
		case parse(argument, values) != nil:
			return fmt.Errorf("--%s %s: a key is used as a mapping or a list, but the other values give it another type", flag, key)
		}
	}
	return nil
}

// Items lists the files and the keys.
func (v Values) Items() []Item {
	var all []Item
	for _, f := range v.Files {
		all = append(all, Item{Flag: FlagValues, Key: f.Path})
	}
	for _, k := range v.Keys {
		all = append(all, k.Item)
	}
	return all
}

// Secrets returns the values whose keys suggest a secret, and the passwords in URLs.
func (v Values) Secrets() []string { return v.secrets }
