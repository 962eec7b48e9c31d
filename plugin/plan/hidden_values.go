package plan

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// recordRules returns the mask rules that the record has for an object. If the record doesn't tell
// which values are secret, they hide every live value that has left the files. Nothing else would
// recognise a secret among these values.
func (o *Object) recordRules() []mask.Rule {
	switch {
	case !o.hiddenUnknown:
		return o.hidden
	case o.Desired.Body == nil:
		return mask.HideValues(o.Ref)
	}
	var left []object.Path
	for _, d := range o.Differences {
		at := d.at
		if i := slices.IndexFunc(at, isUnkeyedItem); i >= 0 {
			at = at[:i] // any item of that list may have left
		}
		desired := fields.Lookup(o.Desired.Body, at)
		if items, isList := desired.V.([]any); isList {
			left = append(left, append(maskPath(at), mask.ItemsExcept(items)))
		} else if !desired.OK && len(at) > 0 {
			left = append(left, maskPath(at))
		}
	}
	return append(mask.HidePaths(o.Ref, left), o.hidden...)
}

func isUnkeyedItem(e fieldpath.PathElement) bool { return e.Index != nil || e.Value != nil }

// maskPath converts the path of a field. An item of a list without names becomes all items.
func maskPath(at fieldpath.Path) object.Path {
	path := make(object.Path, len(at))
	for i, element := range at {
		path[i] = "*"
		if element.FieldName != nil {
			path[i] = *element.FieldName
		}
		if element.Key == nil {
			continue
		}
		for _, key := range *element.Key {
			if key.Name == "name" && key.Value.IsString() {
				path[i] = mask.ItemNamed(key.Value.AsString())
			}
		}
	}
	return path
}
