package schema

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Published returns the schema for catalogues. It has the standard keywords and the
// x-deckhouse-… extensions. x-extend is resolved, and closed objects have additionalProperties:
// false.
func (s *Schema) Published() map[string]any {
	published, _ := publish(s.source.raw, false, false).(map[string]any)
	if published["additionalProperties"] == nil && published["$ref"] == nil {
		published["additionalProperties"] = false
	}
	return published
}

func publish(value any, branch, loose bool) any {
	raw, isMap := value.(map[string]any)
	if !isMap {
		return value
	}
	c := closer{}
	out := map[string]any{}
	for key, v := range raw {
		if strings.HasPrefix(key, "x-") && !strings.HasPrefix(key, "x-deckhouse-") {
			continue
		}
		out[key] = publishKeyword(key, v, branch)
	}
	if raw[secretKey] == true {
		out["writeOnly"] = true // readers of the catalogue must know the secrets
	}
	_, said := out["additionalProperties"]
	if !said && !loose && c.closes(raw, branch) {
		out["additionalProperties"] = false
	}
	return out
}

func publishKeyword(key string, value any, branch bool) any {
	each := func(loose bool) any {
		of, isMap := value.(map[string]any)
		if !isMap {
			return value
		}
		out := make(map[string]any, len(of))
		for name, v := range of {
			out[name] = publish(v, branch, loose)
		}
		return out
	}
	switch key {
	case "properties", "definitions":
		return each(false)
	case "patternProperties":
		return each(true)
	case "additionalProperties", "additionalItems":
		return publish(value, branch, true)
	case "not":
		return publish(value, true, false)
	case "items", "allOf", "anyOf", "oneOf":
		of, isList := value.([]any)
		if !isList {
			return publish(value, branch || key != "items", false)
		}
		out := make([]any, len(of))
		for i, v := range of {
			out[i] = publish(v, branch || key != "items", false)
		}
		return out
	}
	return object.Copy(value)
}
