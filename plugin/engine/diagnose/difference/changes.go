package difference

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// change is one field that differs between two Pod templates. A missing value is nil. Nothing is masked.
type change struct {
	path          fieldpath.Path
	before, after any
	// isOfOrder is set for a list whose common items have another order.
	isOfOrder bool
}

var (
	// itemKeys identify the items of a Pod's lists. The first one that all items have counts.
	itemKeys = []string{"mountPath", "containerPort", "name"}
	// groups only hold independent fields. Any other mapping that is added or removed is one change.
	groups = []string{"metadata", "labels", "annotations", "nodeSelector", "resources", "limits", "requests", "securityContext"}
)

// compareTemplates compares the specs, labels and annotations of templates or Pods.
func compareTemplates(before, after map[string]any) (all []change) {
	for _, keys := range [][]string{{"spec"}, {"metadata", "labels"}, {"metadata", "annotations"}} {
		all = append(all, compareValues(fields.Path(keys), object.Field(before, keys...), object.Field(after, keys...))...)
	}
	return all
}

func compareValues(path fieldpath.Path, before, after any) (all []change) {
	if object.Equal(before, after) || (isEmpty(before) && isEmpty(after)) {
		return nil
	}
	steps := listSteps(path, before, after)
	if len(steps) == 0 {
		return []change{{path: path, before: before, after: after}}
	}
	// A variable only sees earlier ones, and init containers run in turn.
	if hasField(path[len(path)-1:], "env", "initContainers") && fields.SortedOtherwise(listNames(before), listNames(after)) {
		all = append(all, change{path: path, before: before, after: after, isOfOrder: true})
	}
	var finder fields.Finder
	for _, step := range steps {
		inBefore := finder.Step(fields.Some(before), step).V
		inAfter := finder.Step(fields.Some(after), step).V
		all = append(all, compareValues(append(slices.Clip(path), step), inBefore, inAfter)...)
	}
	return all
}

// listSteps returns the children of two values, or nil if the values are compared as a whole.
func listSteps(path fieldpath.Path, before, after any) (steps []fieldpath.PathElement) {
	beforeMap, isBeforeMap := before.(map[string]any)
	afterMap, isAfterMap := after.(map[string]any)
	isOneSided := before == nil || after == nil
	isPodSpec := len(path) == 1 // a Rollout with a workloadRef has none
	isGroup := isPodSpec || slices.Contains(groups, nameStep(path[len(path)-1]))
	if (isBeforeMap && isAfterMap) || (isOneSided && isGroup) {
		return fields.Path(slices.Sorted(slices.Values(fields.Keys(beforeMap, afterMap))))
	}
	beforeList, isBeforeList := before.([]any)
	afterList, isAfterList := after.([]any)
	if isBeforeList != isAfterList && !isOneSided {
		return nil
	}
	for _, key := range itemKeys {
		if !isUniqueKey(beforeList, key) || !isUniqueKey(afterList, key) {
			continue
		}
		seen := sets.New[string]()
		for _, element := range slices.Concat(afterList, beforeList) {
			step := fieldpath.PathElement{Key: fieldpath.KeyByFields(key, object.Child(element, key))}
			if !seen.Has(step.String()) {
				seen.Insert(step.String())
				steps = append(steps, step)
			}
		}
		return steps
	}
	return nil
}

func listNames(value any) (names []string) {
	list, _ := value.([]any)
	for _, element := range list {
		names = append(names, fmt.Sprint(object.Child(element, "name")))
	}
	return names
}

func isUniqueKey(list []any, key string) bool {
	seen := sets.New[string]()
	for _, element := range list {
		if value := object.Child(element, key); value != nil {
			seen.Insert(fmt.Sprint(value))
		}
	}
	return seen.Len() == len(list)
}

func isEmpty(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return len(v) == 0
	case []any:
		return len(v) == 0
	}
	return value == nil
}

// normalize writes a template as the server does, but adds no defaults. If it doesn't fit the type, such as with a hash
// in place of a number, it returns the template itself.
func normalize(template map[string]any) (_ map[string]any, ok bool) {
	typed := &corev1.PodTemplateSpec{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(template, typed); err != nil {
		return template, false
	}
	normal, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	if err != nil {
		return template, false
	}
	return normal, true
}

// nameStep returns the name of a field, or the key of an item.
func nameStep(step fieldpath.PathElement) string {
	if step.FieldName != nil {
		return *step.FieldName
	}
	return fmt.Sprint((*step.Key)[0].Value.Unstructured())
}

// hasField reports whether a path leads through any of the fields. The keys of labels and annotations don't count.
func hasField(path fieldpath.Path, names ...string) bool {
	if isMetadata(path) {
		path = path[:min(len(path), 2)]
	}
	return slices.ContainsFunc(path, func(step fieldpath.PathElement) bool {
		return step.FieldName != nil && slices.Contains(names, *step.FieldName)
	})
}

func isMetadata(path fieldpath.Path) bool { return nameStep(path[0]) == "metadata" }

// subtract returns the items of a list that another list lacks. An empty result is nil.
func subtract(list, other any) any {
	items, _ := list.([]any)
	others, _ := other.([]any)
	rest := slice.Reject(items, func(a any) bool {
		return slices.ContainsFunc(others, func(b any) bool { return object.Equal(a, b) })
	})
	if len(rest) == 0 {
		return nil
	}
	return rest
}
