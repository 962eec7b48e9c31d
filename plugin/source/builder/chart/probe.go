package chart

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// maxProbes limits the comparisons of one search.
const maxProbes = 10

// prober renders a chart with changed values, and compares the output with the original.
type prober struct {
	chart    *Chart
	request  Request
	original *Result
	probes   int
}

// keyEdit changes one key of a mapping.
type keyEdit func(parent map[string]any, key string)

func (s *Renderings) newProber(release Release, original *Result) *prober {
	r := s.newRequest(release, FirstSample)
	r.SkipSchema = true
	r.SkipCRDs = true
	return &prober{chart: s.chart, request: r, original: original}
}

// A mark only has characters that survive the usual functions for names and URLs.
const markFormat = "zq%dqz"

var markPattern = regexp.MustCompile(`zq\d+qz`)

// dropPrinted returns the keys whose texts don't reach the output. Most undeclared keys are used, and one rendering
// shows that for all of them. It appends a mark to the longest text below each key, and searches the output for the marks.
// A short text often selects a branch of a template.
func (p *prober) dropPrinted(ctx context.Context, paths [][]string) [][]string {
	values := MergeValues(nil, p.request.Values)
	marks := make([]string, len(paths))
	for i, path := range paths {
		marks[i] = fmt.Sprintf(markFormat, i)
		editKey(values, path, func(parent map[string]any, key string) {
			parent[key] = appendMark(parent[key], findLongestText(parent[key]), marks[i])
		})
	}
	if object.Equal(values, p.request.Values) { // no key has a text
		return paths
	}
	result, err := p.render(ctx, values)
	if err != nil { // the chart checks one of the texts
		return paths
	}
	printed := listMarks(result)
	var rest [][]string
	for i, path := range paths {
		if !printed.Has(marks[i]) {
			rest = append(rest, path)
		}
	}
	return rest
}

// findLongestText returns "" for a value without texts.
func findLongestText(value any) string {
	texts := []string{""}
	switch v := value.(type) {
	case string:
		return v
	case []any:
		for _, item := range v {
			texts = append(texts, findLongestText(item))
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			texts = append(texts, findLongestText(v[key]))
		}
	}
	return slices.MaxFunc(texts, func(a, b string) int { return len(a) - len(b) })
}

// appendMark appends a mark to each copy of a text in a value. It may change its argument.
func appendMark(value any, text, mark string) any {
	switch v := value.(type) {
	case string:
		if v == text {
			return v + mark
		}
	case []any:
		for i, item := range v {
			v[i] = appendMark(item, text, mark)
		}
	case map[string]any:
		for key, inner := range v {
			v[key] = appendMark(inner, text, mark)
		}
	}
	return value
}

func listMarks(result *Result) sets.Set[string] {
	output := []any{result.Notes}
	for _, o := range result.Objects {
		output = append(output, o.Body)
	}
	for _, hook := range result.Hooks {
		output = append(output, hook.Object.Body)
	}
	return sets.New(markPattern.FindAllString(fmt.Sprint(output), -1)...)
}

// findUnused returns the keys that neither their removal nor another value makes visible. It tests
// all keys at once, and halves a group that has an effect.
func (p *prober) findUnused(ctx context.Context, paths [][]string) [][]string {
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
func (p *prober) keepsOutput(ctx context.Context, paths [][]string, edit keyEdit) bool {
	p.probes++
	if p.probes > maxProbes {
		return false
	}
	values := MergeValues(nil, p.request.Values)
	for _, path := range paths {
		editKey(values, path, edit)
	}
	result, err := p.render(ctx, values)
	sameObject := func(a, b object.Object) bool { return object.Equal(a.Body, b.Body) }
	return err == nil && result.Notes == p.original.Notes && slices.Equal(result.Lookups, p.original.Lookups) &&
		slices.EqualFunc(result.Objects, p.original.Objects, sameObject) &&
		slices.EqualFunc(result.Hooks, p.original.Hooks, func(a, b helm.Hook) bool { return sameObject(a.Object, b.Object) })
}

// editKey adds the missing mappings above the key.
func editKey(values map[string]any, path []string, edit keyEdit) {
	parent := values
	for _, key := range path[:len(path)-1] {
		if parent[key] == nil {
			parent[key] = map[string]any{}
		}
		parent, _ = parent[key].(map[string]any)
	}
	edit(parent, path[len(path)-1])
}

func (p *prober) render(ctx context.Context, values map[string]any) (*Result, error) {
	r := p.request
	r.Values = values
	if r.Lookup != nil {
		r.Lookup = p.repeatLookup
	}
	return p.chart.Render(ctx, r)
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
