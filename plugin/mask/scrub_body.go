package mask

// ScrubBody returns a copy of a body in which the masked values of secrets are hidden
// in all strings except keys. If the masker shows everything, it returns the body
// itself.
func (m Masker) ScrubBody(body map[string]any, secrets ...map[string]any) map[string]any {
	if m.Show || len(secrets) == 0 {
		return body
	}
	return MapTexts(body, m.Scrubber(secrets...))
}

// MapTexts returns a copy of a body with the function applied to all strings except
// keys.
func MapTexts(body map[string]any, text func(string) string) map[string]any {
	if body == nil {
		return nil
	}
	mapped, _ := mapTexts(body, text).(map[string]any)
	return mapped
}

func mapTexts(value any, text func(string) string) any {
	switch v := value.(type) {
	case string:
		return text(v)
	case map[string]any:
		copied := make(map[string]any, len(v))
		for key, inner := range v {
			copied[key] = mapTexts(inner, text)
		}
		return copied
	case []any:
		copied := make([]any, len(v))
		for i, inner := range v {
			copied[i] = mapTexts(inner, text)
		}
		return copied
	}
	return value
}
