package override

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/strvals"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// Values are the overrides for charts. As in Helm, --set and its variants win over Files.
type Values struct {
	Files []File
	// Set has the arguments of --set.
	Set []string
	// Keys has the result of --set and its variants, with one entry for each single value.
	Keys    []Key
	setters []setter
	// merged is the result of all setters.
	merged map[string]any
}

// setter is --set or one of its variants.
type setter struct {
	flag      string
	arguments []string
	parse     func(argument string, into map[string]any) error
}

// File is a file of --values. It may be encrypted.
type File struct {
	Path string
	// Data has the bytes of the file, because records and saved plans store their hash.
	Data []byte
}

// Text returns the decoded content of the file.
func (f File) Text() []byte { return inputfile.Decode(f.Data) }

// Key is one value of --set or one of its variants.
type Key struct {
	Item
	// Path has the names in the key, up to the first list.
	Path []string
	// Typed is a scalar, nil, or an empty mapping or list.
	Typed any
}

// ParseValues parses the arguments of --set and its variants. It uses read for the files of --set-file.
func ParseValues(f Flags, read func(path string) ([]byte, error)) (Values, error) {
	var readErr error
	files := map[string]string{}
	readOnce := func(path []rune) (any, error) {
		if _, isRead := files[string(path)]; !isRead {
			data, err := read(string(path))
			files[string(path)] = string(data)
			if readErr == nil {
				readErr = err
			}
		}
		return files[string(path)], readErr
	}
	v := Values{Set: f.Set, setters: []setter{ // in Helm's order: the last one wins
		{FlagSetJSON, f.SetJSON, parseJSON},
		{FlagSet, f.Set, strvals.ParseInto},
		{FlagSetString, f.SetString, strvals.ParseIntoString},
		{FlagSetFile, f.SetFile, func(argument string, into map[string]any) error {
			return strvals.ParseIntoFile(argument, into, readOnce)
		}},
		{FlagSetLiteral, f.SetLiteral, strvals.ParseLiteralInto},
	}}
	err := v.index()
	if readErr != nil {
		err = fmt.Errorf("--%s: %w", FlagSetFile, readErr)
	}
	if err != nil {
		return Values{}, err
	}
	return v, nil
}

// index sets the fields that follow from the setters.
func (v *Values) index() (err error) {
	v.merged, err = v.Apply(nil)
	if err != nil {
		return err
	}
	flags := map[string]string{}
	for _, s := range v.setters {
		own := map[string]any{}
		if err := s.apply(own); err != nil {
			return err
		}
		for _, key := range appendKeys(nil, Key{}, own, false) {
			flags[key.Key] = s.flag
		}
	}
	v.Keys = appendKeys(nil, Key{}, v.merged, false)
	for i, key := range v.Keys {
		v.Keys[i].Flag = flags[key.Key]
	}
	return nil
}

// parseJSON reads KEY=JSON pairs, or one object.
func parseJSON(argument string, into map[string]any) error {
	if !isJSONObject(argument) {
		return strvals.ParseJSON(argument, into)
	}
	var given map[string]any
	err := json.Unmarshal([]byte(argument), &given)
	maps.Copy(into, chart.MergeValues(into, given))
	return err
}

func isJSONObject(argument string) bool { return strings.HasPrefix(strings.TrimSpace(argument), "{") }

// appendKeys lists the single values below a key.
func appendKeys(all []Key, at Key, value any, inList bool) []Key {
	before := len(all)
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			next := at
			next.Key = joinKey(at.Key, name)
			if !inList {
				next.Path = append(slices.Clip(at.Path), name)
			}
			all = appendKeys(all, next, value[name], inList)
		}
	case []any:
		for i, item := range value {
			next := at
			if item != nil { // the parser fills the places before an index with nil
				next.Key = fmt.Sprintf("%s[%d]", at.Key, i)
				all = appendKeys(all, next, item, true)
			}
		}
	}
	if len(all) == before && at.Key != "" { // also an empty mapping or list
		at.Value = fmt.Sprint(value)
		at.Typed = value
		all = append(all, at)
	}
	return all
}

// Apply returns the values of a release with --set and its variants. The caller merges Files before.
func (v Values) Apply(values map[string]any) (map[string]any, error) {
	out := map[string]any{}
	maps.Copy(out, object.Copy(values))
	for _, s := range v.setters {
		if err := s.apply(out); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// apply replaces the errors of Helm's parser, which quote the text after a comma in a value.
func (s setter) apply(values map[string]any) error {
	flag := s.flag
	parse := s.parse
	for _, argument := range s.arguments {
		key, _, hasValue := strings.Cut(argument, "=")
		if flag == FlagSetJSON && isJSONObject(argument) {
			key = "{…}"
			hasValue = true
		}
		switch {
		case !hasValue || key == "":
			return fmt.Errorf("--%s: wanted KEY=VALUE", flag)
		case flag == FlagSetJSON && parse(argument, map[string]any{}) != nil:
			return fmt.Errorf("--%s %s: wanted valid JSON", flag, key)
		case parse(argument, map[string]any{}) != nil:
			return fmt.Errorf(`--%s %s: wanted KEY=VALUE pairs with commas between them. Write a comma in a value as \,`,
				flag, key)
		case parse(argument, values) != nil:
			return fmt.Errorf("--%s %s: a key is used as a mapping or a list, but the other values give it another type",
				flag, key)
		}
	}
	return nil
}

// Items lists the files and the keys.
func (v Values) Items() []Item {
	var all []Item
	for _, f := range v.Files {
		all = append(all, Item{Flag: FlagValues, Key: f.Path, Value: string(f.Data)})
	}
	for _, k := range v.Keys {
		all = append(all, k.Item)
	}
	return all
}

// Merged returns the values of --set and its variants. Don't change them.
func (v Values) Merged() map[string]any { return v.merged }
