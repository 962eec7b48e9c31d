package object

import "sigs.k8s.io/structured-merge-diff/v7/fieldpath"

// DropNulls returns a copy without keys whose value is null, because Kubernetes treats
// null as a missing value. If nullable returns true for a path, null is a valid value
// there and stays. nullable may be nil. Nulls in lists always stay, because removing
// them would move the other items.
func DropNulls(body map[string]any, nullable func(fieldpath.Path) bool) map[string]any {
	if body == nil {
		return nil
	}
	d := nullDropper{nullable: nullable}
	return d.dropMap(body)
}

// nullDropper stores the path to the current value as simple steps. It only creates a
// fieldpath.Path when it finds a null, which is rare.
type nullDropper struct {
	nullable func(fieldpath.Path) bool
	steps    []step
}

type step struct {
	key   string
	index int  // index of a list item
	list  bool // whether the step is a list item instead of a key
}

func (d *nullDropper) drop(value any) any {
	switch v := value.(type) {
	case map[string]any:
		return d.dropMap(v)
	case []any:
		return d.dropList(v)
	default:
		return value
	}
}

func (d *nullDropper) dropMap(m map[string]any) map[string]any {
	out := make(map[string]any, len(m))
	for key, value := range m {
		d.steps = append(d.steps, step{key: key})
		if value != nil || d.keepsNull() {
			out[key] = d.drop(value)
		}
		d.steps = d.steps[:len(d.steps)-1]
	}
	return out
}

func (d *nullDropper) dropList(list []any) []any {
	out := make([]any, len(list))
	for i, item := range list {
		d.steps = append(d.steps, step{index: i, list: true})
		out[i] = d.drop(item)
		d.steps = d.steps[:len(d.steps)-1]
	}
	return out
}

func (d *nullDropper) keepsNull() bool {
	if d.nullable == nil {
		return false
	}
	path := make(fieldpath.Path, 0, len(d.steps))
	for _, s := range d.steps {
		if s.list {
			path = append(path, fieldpath.PathElement{Index: &s.index})
			continue
		}
		path = append(path, fieldpath.PathElement{FieldName: &s.key})
	}
	return d.nullable(path)
}
