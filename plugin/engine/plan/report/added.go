package report

import (
	"fmt"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// AddedField is the masked form of a field that was added by hand.
type AddedField struct {
	Manifest   string `json:"manifest,omitempty"`
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
	// Path is At as text.
	At   fieldpath.Path `json:"-"`
	Path string         `json:"path"`
	// Value is nil if it is hidden. For an environment variable, it is the variable's value.
	Value any `json:"value,omitempty"`
	compare.Author
	// Removed is set if the plan removes the field.
	Removed bool `json:"removed,omitempty"`
	// Protected is the reason why --remove-added keeps the field.
	Protected string `json:"protected,omitempty"`
	// Remedy is the command that removes the field, if this tool doesn't own the object.
	Remedy string `json:"-"`
}

// NewAdded returns the added fields of an object. masker must have the object's rules.
func NewAdded(o *plan.Object, masker mask.Masker) []AddedField {
	if len(o.Added) == 0 {
		return nil
	}
	var out []AddedField
	var finder fields.Finder
	live := masker.One(o.Live)
	for _, f := range o.Added {
		if f.Overwritten {
			continue
		}
		at := withoutSetValue(o.Live, f.At, masker)
		shown := AddedField{
			Manifest:   o.Manifest,
			APIVersion: o.Key.APIVersion(),
			Kind:       o.Ref.Kind,
			Namespace:  o.Ref.Namespace,
			Name:       o.Ref.Name,
			At:         at,
			Path:       at.String(),
			Author:     f.Author,
			Removed:    o.Removes(f),
		}
		if !shown.Removed {
			shown.Protected = f.Protected
		}
		value := masker.ByHand(findMainValue(f.At, finder.Lookup(live, f.At).V))
		if !mask.IsMark(value) {
			shown.Value = value
		}
		out = append(out, shown)
	}
	return out
}

// findMainValue reduces an item with only a name and a value to its value.
func findMainValue(at fieldpath.Path, v any) any {
	item := asMap(v)
	if compare.IsItem(at) && len(item) == 2 && item["name"] != nil && item["value"] != nil {
		return item["value"]
	}
	return v
}

// withoutSetValue names an item of a set by its position, because its path would show its value.
// Finalizers keep their names.
func withoutSetValue(live map[string]any, at fieldpath.Path, masker mask.Masker) fieldpath.Path {
	last := len(at) - 1
	if masker.Show || at[last].Value == nil || *at[0].FieldName == "metadata" {
		return at
	}
	index := fields.IndexOf(asList(fields.Lookup(live, at[:last]).V), at[last])
	return append(slices.Clone(at[:last]), fieldpath.PathElement{Index: &index})
}

// hideAdded masks the added values in one side of a diff. An item of a list keeps its keys.
func hideAdded(side map[string]any, o *plan.Object, masker mask.Masker) map[string]any {
	if len(o.Added) == 0 || side == nil {
		return side
	}
	var finder fields.Finder
	var edits []fields.Edit
	for _, f := range o.Added {
		for _, p := range f.Paths() {
			v := finder.Lookup(side, p)
			// The other side may have a default instead, which isn't secret.
			if v.OK && (asMap(v.V) != nil || asList(v.V) != nil || object.Equal(v.V, finder.Lookup(o.Live, p).V)) {
				edits = append(edits, fields.Edit{Path: p, To: fields.Some(hideValue(p, v.V, masker))})
			}
		}
	}
	return fields.Apply(side, edits)
}

func hideValue(at fieldpath.Path, v any, masker mask.Masker) any {
	if !compare.IsItem(at) {
		return masker.ByHand(v)
	}
	item := map[string]any{}
	for name, value := range asMap(v) {
		item[name] = masker.ByHand(value)
	}
	for _, key := range *at[len(at)-1].Key {
		if value, ok := asMap(v)[key.Name]; ok {
			item[key.Name] = value
		}
	}
	return item
}

// markAdded returns the differences. Those of added fields are marked, and get withoutSetValue.
func markAdded(o *plan.Object, masker mask.Masker) []plan.Difference {
	if len(o.Added) == 0 {
		return o.Differences
	}
	list := slices.Clone(o.Differences)
	added := fieldpath.NewSet()
	for _, f := range o.Added {
		added.Insert(f.At)
	}
	for i, d := range list {
		if added.Has(d.At) {
			list[i].At = withoutSetValue(o.Live, d.At, masker)
			list[i].Path = list[i].At.String()
			list[i].Added = true
		}
	}
	return list
}

// Steps returns the path as a change has it. An item of a list is named by its main key.
func (f AddedField) Steps() Path {
	var out Path
	for _, e := range f.At {
		switch {
		case e.FieldName != nil:
			out = append(out, Step{Name: *e.FieldName})
		case e.Index != nil:
			out = append(out, position(*e.Index))
		case e.Value != nil:
			out = append(out, Step{Name: fmt.Sprint((*e.Value).Unstructured()), IsItem: true})
		default:
			out = append(out, Step{Name: nameByKeys(e), IsItem: true})
		}
	}
	return out
}

func nameByKeys(e fieldpath.PathElement) string {
	item := map[string]any{}
	for _, key := range *e.Key {
		item[key.Name] = key.Value.Unstructured()
	}
	key := findItemKey([]any{item}, nil)
	if key != "" {
		return itemName(item, key)
	}
	text := e.String()
	return text[1 : len(text)-1]
}

// selectAdded returns the added fields that belong to one of the objects.
func selectAdded(list []AddedField, objects []Object) []AddedField {
	if len(list) == 0 {
		return nil
	}
	selected := map[[4]string]bool{}
	for _, o := range objects {
		selected[[4]string{o.APIVersion, o.Kind, o.Namespace, o.Name}] = true
	}
	return slice.Filter(list, func(f AddedField) bool {
		return selected[[4]string{f.APIVersion, f.Kind, f.Namespace, f.Name}]
	})
}
