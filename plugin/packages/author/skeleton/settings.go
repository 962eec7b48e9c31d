package skeleton

import (
	"regexp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

const settingsComment = `# The settings are the values of the chart, and values.yaml has their defaults. An unknown key at
# the top is refused. writeOnly marks the values whose names suggest a secret: check this guess.
`

// settingsSchema returns a schema that accepts the known keys at the top, and anything below them.
// It has no types, because charts accept several types for one value. It has no defaults, because
// they would override later edits of values.yaml.
func settingsSchema(known map[string]any) map[string]any {
	properties := map[string]any{"global": map[string]any{}, "nameOverride": map[string]any{}}
	for key, value := range known {
		properties[key] = markSecrets("", key, value)
	}
	return map[string]any{"type": "object", "properties": properties}
}

// markSecrets returns the schema of a value. It only declares the paths to secrets.
func markSecrets(parent, key string, value any) map[string]any {
	if isSecret(parent, key, value) {
		return map[string]any{"writeOnly": true}
	}
	below, _ := value.(map[string]any)
	properties := map[string]any{}
	for name, inner := range below {
		schema := markSecrets(key, name, inner)
		if len(schema) > 0 {
			properties[name] = schema
		}
	}
	if len(properties) == 0 {
		return map[string]any{}
	}
	return map[string]any{"properties": properties, "additionalProperties": true}
}

// reference matches keys whose values describe or name a secret, and aren't one.
var reference = regexp.MustCompile(`^existing|^automount|(Name|Path|Ref|Annotations|Labels|[pP]ullSecrets?|[pP]asswordKey)$`)

func isSecret(parent, key string, value any) bool {
	switch v := value.(type) {
	case bool:
		return false
	case map[string]any:
		if len(v) > 0 {
			return false
		}
	}
	isUnnamed := key == "key" || key == "value"
	return (mask.IsSecretName(key) && !reference.MatchString(key)) ||
		(isUnnamed && (parent == "tls" || (mask.IsSecretName(parent) && !reference.MatchString(parent))))
}
