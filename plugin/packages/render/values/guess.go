package values

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"

// Guess creates example settings from the schema, so that authors can try a package. The result
// may be invalid, for example if a field has a pattern but no example.
func (s *Sources) Guess() map[string]any {
	if s.Schemas.Settings == nil {
		return map[string]any{}
	}
	return s.Schemas.Settings.Example()
}

// Complete adds example values for missing properties that hooks would set. These are the
// properties of the values schema that aren't settings. It keeps existing values.
func (s *Sources) Complete(values map[string]any) map[string]any {
	if s.Schemas.Values == nil {
		return Merge(nil, values)
	}
	made := s.Schemas.Values.Example()
	if s.Schemas.Settings != nil {
		for _, name := range s.Schemas.Settings.Properties() {
			delete(made, name)
		}
	}
	return complete(made, values)
}

// complete adds missing values from made. It keeps existing lists, even if they are empty, and
// completes maps.
func complete(made, values map[string]any) map[string]any {
	out := object.Object{Body: values}.DeepCopy().Body
	if out == nil {
		out = map[string]any{}
	}
	for key, value := range made {
		current, given := out[key]
		below, isMap := current.(map[string]any)
		above, bothMaps := value.(map[string]any)
		switch {
		case !given:
			out[key] = value
		case isMap && bothMaps:
			out[key] = complete(above, below)
		}
	}
	return out
}
