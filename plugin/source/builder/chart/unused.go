package chart

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// UnusedKey is a key of the values that the chart doesn't declare, and that changes no output.
type UnusedKey struct {
	Path []string
	// Nearest is the declared key that the user may have meant, or nil.
	Nearest []string
}

// String describes the key. It contains no value.
func (k UnusedKey) String() string {
	text := "values key " + formatKey(k.Path) + " has no effect, and the chart doesn't declare it"
	if k.Nearest != nil {
		text += "; did you mean " + formatKey(k.Nearest) + "?"
	}
	return text
}

func formatKey(path []string) string {
	steps := slices.Clone(path)
	for i, key := range steps {
		quoted := strconv.Quote(key)
		if key == "" || strings.ContainsAny(key, ". ") || len(quoted) > len(key)+2 {
			steps[i] = quoted
		}
	}
	return strings.Join(steps, ".")
}

// KeySearch is a question about the keys of a release's values.
type KeySearch struct {
	// Sample is the one that the caller has rendered.
	Sample  Sample
	Release Release
	// Rendered are the objects of the release.
	Rendered []object.Object
	// Shared has keys that count as declared, because other charts get them too.
	Shared map[string]any
	// FromFiles has the values before --set. If it isn't nil, the search also looks inside its mappings.
	FromFiles map[string]any
	// IsWanted selects the undeclared keys to judge.
	IsWanted func(path []string) bool
}

// FindUnusedKeys returns the wanted keys that are unused. It only renders the chart if a key is suspect, and then with
// constants instead of random values and the time. It omits the keys that it can't judge within its limit.
func (s *Renderings) FindUnusedKeys(ctx context.Context, q KeySearch) []UnusedKey {
	declared := keyTree{}
	declared.addChart(s.chart.loaded, declared.add(globalKey))
	declared.addValues(q.Shared)
	unused := s.findUnused(ctx, q, declared)
	if q.FromFiles == nil {
		return unused
	}
	judged := declared.findUndeclared(nil, s.request.Values)
	isWanted := q.IsWanted
	q.IsWanted = func(path []string) bool { return isWanted(path) && !containsPath(judged, path) }
	declared.addValues(q.FromFiles)
	for _, key := range s.findUnused(ctx, q, declared) {
		if s.isUsed(ctx, q.Release, key.Path[:len(key.Path)-1]) {
			unused = append(unused, key)
		}
	}
	return unused
}

func containsPath(paths [][]string, path []string) bool {
	return slices.ContainsFunc(paths, func(other []string) bool { return slices.Equal(other, path) })
}

// isUsed reports whether a mapping changes the output. If it doesn't, a key in it may be right for other values.
func (s *Renderings) isUsed(ctx context.Context, release Release, path []string) bool {
	original, err := s.Render(ctx, release, FirstSample)
	return err == nil && len(s.newProber(release, original).findUnused(ctx, [][]string{path})) == 0
}

// findUnused judges the outermost keys that aren't declared.
func (s *Renderings) findUnused(ctx context.Context, q KeySearch, declared keyTree) []UnusedKey {
	suspects := s.listSuspects(q, declared)
	if len(suspects) == 0 {
		return nil
	}
	plain, err := s.Render(ctx, q.Release, q.Sample)
	if err != nil { // the caller's own rendering reports it
		return nil
	}
	suspects = slices.DeleteFunc(suspects, func(path []string) bool {
		return isSwitchedOff(plain.Values, path) && declared.findMisspelt(path) == nil
	})
	suspects = s.newProber(q.Release, plain).dropPrinted(ctx, suspects)
	if len(suspects) == 0 {
		return nil
	}
	original, err := s.Render(ctx, q.Release, FirstSample)
	if err != nil { // the chart only accepts real random values
		return nil
	}
	var unused []UnusedKey
	for _, path := range s.newProber(q.Release, original).findUnused(ctx, suspects) {
		unused = append(unused, UnusedKey{Path: path, Nearest: declared.findNearest(path)})
	}
	return unused
}

// listSuspects returns the wanted and undeclared keys that are worth a rendering.
func (s *Renderings) listSuspects(q KeySearch, declared keyTree) [][]string {
	values := s.request.Values
	wanted := slice.Filter(declared.findUndeclared(nil, values), q.IsWanted)
	if len(wanted) == 0 {
		return nil
	}
	printed := fmt.Append(nil, values) // a value may be a template that reads another one
	return slice.Filter(wanted, func(path []string) bool {
		return s.chart.isSuspect(path, values, declared, q.Rendered) &&
			!containsWord(printed, []byte("Values."+strings.Join(path, ".")))
	})
}

// isSuspect reports whether an undeclared key sets a value that the chart seems to ignore.
func (c *Chart) isSuspect(path []string, values map[string]any, declared keyTree, rendered []object.Object) bool {
	name := path[len(path)-1]
	value := object.Field(values, path...)
	switch {
	case value == nil: // it removes a default, perhaps that of another version
		return false
	case isEmptyMapping(value):
		return false
	case len(path) == 1 && isAnchorHolder(name):
		return false // the usual places for YAML anchors
	case slices.Contains(path, globalKey) && declared.findMisspelt(path) == nil: // it may be meant for other charts
		return false
	}
	return !isDeclaredElsewhere(c.loaded, path) &&
		(len(path) == 1 || !slices.ContainsFunc(rendered, func(o object.Object) bool {
			return hasEntry(o.Body, name, value)
		}))
}

// isEmptyMapping is also true for a mapping of empty mappings. Neither changes a value.
func isEmptyMapping(value any) bool {
	mapping, isMapping := value.(map[string]any)
	for _, inner := range mapping {
		if !isEmptyMapping(inner) {
			return false
		}
	}
	return isMapping
}

func isAnchorHolder(name string) bool {
	return slices.ContainsFunc([]string{"x-", "_", "."}, func(prefix string) bool {
		return strings.HasPrefix(name, prefix)
	})
}

// hasEntry reports whether a key occurs with its value anywhere in an output. Charts copy many
// mappings with toYaml, and this spares a rendering for each of their keys.
func hasEntry(output any, key string, value any) bool {
	switch output := output.(type) {
	case map[string]any:
		found, ok := output[key]
		if ok && fmt.Sprint(found) == fmt.Sprint(value) {
			return true
		}
		for _, inner := range output {
			if hasEntry(inner, key, value) {
				return true
			}
		}
	case []any:
		return slices.ContainsFunc(output, func(item any) bool { return hasEntry(item, key, value) })
	case string: // a file in a ConfigMap
		return strings.Contains(output, key) && slices.ContainsFunc([]string{": ", " = ", "="}, func(separator string) bool {
			return strings.Contains(output, key+separator+fmt.Sprint(value))
		})
	}
	return false
}

// isSwitchedOff reports whether a mapping around a key has "enabled: false". No key has an effect there.
func isSwitchedOff(values map[string]any, path []string) bool {
	for n := 1; n < len(path); n++ {
		if object.Field(values, append(slices.Clip(path[:n]), "enabled")...) == false {
			return true
		}
	}
	return false
}
