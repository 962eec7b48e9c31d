package chart

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// maxProbes limits the renderings with changed values in one search for unused keys.
const maxProbes = 10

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

// FindUnusedKeys returns the unused keys of the request's values. rendered are the objects of the
// request. The keys in shared count as declared, because other charts get them too.
//
// It only renders the chart if a key is suspect, and then with constants instead of random values and
// the time. It omits the keys that it can't judge within its limit.
func (c *Chart) FindUnusedKeys(
	ctx context.Context, r Request, rendered []object.Object, shared map[string]any,
) []UnusedKey {
	declared := keyTree{}
	declared.addChart(c.loaded, declared.add(globalKey))
	declared.addValues(shared)
	suspects := slices.DeleteFunc(declared.findUndeclared(nil, r.Values), func(path []string) bool {
		return !c.isSuspect(path, r.Values, declared, rendered)
	})
	if len(suspects) == 0 {
		return nil
	}
	r.Sample = FirstSample
	r.SkipSchema = true
	r.SkipCRDs = true
	original, err := c.Render(ctx, r)
	if err != nil { // the chart only accepts real random values
		return nil
	}
	suspects = slices.DeleteFunc(suspects, func(path []string) bool {
		return isSwitchedOff(original.Values, path) && declared.findMisspelt(path) == nil
	})
	p := &prober{chart: c, request: r, original: original}
	var unused []UnusedKey
	for _, path := range p.findUnused(ctx, suspects) {
		unused = append(unused, UnusedKey{Path: path, Nearest: declared.findNearest(path)})
	}
	return unused
}

// isSuspect reports whether an undeclared key is worth a rendering.
func (c *Chart) isSuspect(path []string, values map[string]any, declared keyTree, rendered []object.Object) bool {
	name := path[len(path)-1]
	value := object.Field(values, path...)
	switch {
	case value == nil: // it removes a default, perhaps that of another version
		return false
	case len(path) == 1 && isAnchorHolder(name):
		return false // the usual places for YAML anchors
	case slices.Contains(path, globalKey) && declared.findMisspelt(path) == nil: // it may be meant for other charts
		return false
	}
	return !isDeclaredElsewhere(c.loaded, path) &&
		!containsWord(fmt.Append(nil, values), []byte("Values."+strings.Join(path, "."))) &&
		(len(path) == 1 || !slices.ContainsFunc(rendered, func(o object.Object) bool {
			return hasEntry(o.Body, name, value)
		}))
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

// prober renders a chart with changed values, and compares the output with the original.
type prober struct {
	chart    *Chart
	request  Request
	original *Result
	probes   int
}

// findUnused returns the keys that neither their removal nor another value makes visible. It tests
// all keys at once, and halves a group that has an effect.
func (p *prober) findUnused(ctx context.Context, paths [][]string) [][]string {
	if len(paths) == 0 {
		return nil
	}
	remove := func(parent map[string]any, key string) { delete(parent, key) }
	replace := func(parent map[string]any, key string) { parent[key] = makeDifferent(parent[key]) }
	if p.keepsOutput(ctx, paths, remove) && p.keepsOutput(ctx, paths, replace) {
		return paths
	}
	if len(paths) == 1 {
		return nil
	}
	half := len(paths) / 2
	return slices.Concat(p.findUnused(ctx, paths[:half]), p.findUnused(ctx, paths[half:]))
}

// keepsOutput reports whether the output stays the same after an edit of some keys. It is false if
// the chart fails or asks the cluster something new, and after maxProbes.
func (p *prober) keepsOutput(ctx context.Context, paths [][]string, edit func(parent map[string]any, key string)) bool {
	p.probes++
	if p.probes > maxProbes {
		return false
	}
	r := p.request
	r.Values = MergeValues(nil, r.Values)
	for _, path := range paths {
		parent := r.Values
		for _, key := range path[:len(path)-1] {
			if parent[key] == nil {
				parent[key] = map[string]any{}
			}
			parent, _ = parent[key].(map[string]any)
		}
		edit(parent, path[len(path)-1])
	}
	if r.Lookup != nil {
		r.Lookup = p.repeatLookup
	}
	result, err := p.chart.Render(ctx, r)
	sameObject := func(a, b object.Object) bool { return object.Equal(a.Body, b.Body) }
	return err == nil && result.Notes == p.original.Notes && slices.Equal(result.Lookups, p.original.Lookups) &&
		slices.EqualFunc(result.Objects, p.original.Objects, sameObject) &&
		slices.EqualFunc(result.Hooks, p.original.Hooks, func(a, b helm.Hook) bool { return sameObject(a.Object, b.Object) })
}

// repeatLookup keeps changed values from causing new requests.
func (p *prober) repeatLookup(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
	asked := Lookup{APIVersion: apiVersion, Kind: kind, Namespace: namespace, Name: name}
	if !slices.Contains(p.original.Lookups, asked) {
		return nil, errors.New("the original values don't cause this lookup")
	}
	return p.request.Lookup(ctx, apiVersion, kind, namespace, name)
}

// makeDifferent returns a value of the same type in which every part differs. It may change its argument.
func makeDifferent(value any) any {
	const other = "other"
	switch v := value.(type) {
	case bool:
		return !v
	case float64:
		return v + 1
	case int64:
		return v + 1
	case string:
		return v + other
	case []any:
		return append(slices.Clip(v), other)
	case map[string]any:
		for key, inner := range v {
			v[key] = makeDifferent(inner)
		}
		v[other] = other
		return v
	}
	return other
}
