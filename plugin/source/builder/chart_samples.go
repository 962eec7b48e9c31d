package builder

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// renderWanted only calls the real generators, which take long for keys, if their results are used.
func (m modes) renderWanted(ctx context.Context) (*chart.Result, error) {
	if m.Constants {
		if sample, err := m.renderSample(ctx, chart.FirstSample); err == nil { // a chart may refuse the constants
			return sample, nil
		}
	}
	return m.renderSample(ctx, chart.NoSample)
}

// renderSample renders the request and applies the patches.
func (m modes) renderSample(ctx context.Context, sample chart.Sample) (*chart.Result, error) {
	result, err := m.renderings.Render(ctx, m.request.Release, sample)
	if err == nil && m.release.patches != nil {
		err = m.release.patches.apply(ctx, result)
	}
	return result, err
}

// compareSamples returns Release.HookSamples. With FindGenerated, it also marks the generated fields
// in the result. It only renders samples of a chart that has called a generator.
func (m modes) compareSamples(ctx context.Context, result *chart.Result, inputs string) []helm.Hook {
	if len(result.Generators) == 0 || (len(result.Hooks) == 0 && !m.FindGenerated) {
		return result.Hooks
	}
	if m.History == nil || m.skipsSamples {
		return nil
	}
	first, err := m.renderComparable(ctx, chart.FirstSample, result)
	if err == nil && m.FindGenerated {
		var second *chart.Result
		second, err = m.renderComparable(ctx, chart.SecondSample, result)
		if err == nil {
			markGenerated(result, first, second, inputs)
		}
	}
	if err != nil && m.FindGenerated {
		result.Warnings = append(result.Warnings, object.Warning{Text: fmt.Sprintf(
			"release %s: can't find the generated fields, so a saved plan needs the same values again: %v", m.release.name, err)})
	}
	if first == nil {
		return nil
	}
	return first.Hooks
}

// renderComparable renders a sample whose objects and hooks correspond to those of the result.
func (m modes) renderComparable(ctx context.Context, sample chart.Sample, result *chart.Result) (*chart.Result, error) {
	other, err := m.renderSample(ctx, sample)
	if err != nil { // its text may quote secrets, and the real rendering has succeeded
		return nil, errors.New("the chart fails with other random values or at another time")
	}
	hasSameObjects := len(result.Hooks) == len(other.Hooks) &&
		isComparable(listTemplated(result.Objects, result.Hooks), listTemplated(other.Objects, other.Hooks))
	if !hasSameObjects {
		return nil, errors.New("the chart has other objects with other random values or at another time")
	}
	return other, nil
}

// isComparable reports whether two renderings have the same kinds from the same templates.
func isComparable(first, second []*object.Object) bool {
	return slices.EqualFunc(first, second, func(a, b *object.Object) bool {
		return a.Origin.File == b.Origin.File && a.GVK() == b.GVK()
	})
}

// listTemplated returns the objects and the objects of the hooks.
func listTemplated(objects []object.Object, hooks []helm.Hook) []*object.Object {
	var all []*object.Object
	for i := range objects {
		all = append(all, &objects[i])
	}
	for i := range hooks {
		all = append(all, &hooks[i].Object)
	}
	return all
}

// markGenerated marks the fields in which the result and its samples differ. One sample wouldn't be
// enough, since a random number can equal its constant.
func markGenerated(result, first, second *chart.Result, inputs string) {
	firsts := listTemplated(first.Objects, first.Hooks)
	seconds := listTemplated(second.Objects, second.Hooks)
	for i, o := range listTemplated(result.Objects, result.Hooks) {
		paths := findDifferent(nil, o.Body, firsts[i].Body, seconds[i].Body)
		if len(paths) > 0 {
			o.Generated = &object.Generated{
				Paths:          paths,
				Sample:         firsts[i].Body,
				Inputs:         inputs,
				IsSampleSecret: slices.ContainsFunc(result.Generators, chart.TakesSecret),
			}
		}
	}
}

// findDifferent returns the paths at which three values differ. Maps with other keys and lists of
// other lengths differ as a whole.
func findDifferent(at []any, a, b, c any) (paths [][]any) {
	if object.Equal(a, b) && object.Equal(a, c) {
		return nil
	}
	steps := listSteps(a)
	if len(steps) == 0 || !slices.Equal(steps, listSteps(b)) || !slices.Equal(steps, listSteps(c)) {
		return [][]any{at}
	}
	for _, step := range steps {
		paths = append(paths, findDifferent(append(slices.Clip(at), step), getChild(a, step), getChild(b, step), getChild(c, step))...)
	}
	return paths
}

// listSteps returns the sorted keys of a map, or the indexes of a list.
func listSteps(value any) (steps []any) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			steps = append(steps, key)
		}
	case []any:
		for i := range value {
			steps = append(steps, i)
		}
	}
	return steps
}

// getChild returns the value at one of listSteps.
func getChild(value, step any) any {
	if i, isIndex := step.(int); isIndex {
		list, _ := value.([]any)
		return list[i]
	}
	key, _ := step.(string)
	fields, _ := value.(map[string]any)
	return fields[key]
}

// HasHookSamples reports whether each hook has its sample. Otherwise two renderings can't be compared.
func (r Release) HasHookSamples() bool { return len(r.HookSamples) == len(r.Hooks) }
