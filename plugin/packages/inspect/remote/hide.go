package remote

import (
	"fmt"
	"net/url"
	"regexp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
)

// withheld replaces a text whose secrets aren't known.
const withheld = "the message is hidden because it may contain secrets (use --show-secrets to see it)"

// guardOf masks the data of an application in Deckhouse. Deckhouse doesn't report which values
// are secret, so all texts in values are hidden. Values whose keys look like secrets are also
// removed from all other texts.
func guardOf(secrets []map[string]any) debug.Guard {
	return debug.Guard{Strict: true, Hide: debug.Hide{Values: hideTexts, Secrets: secrets}}
}

// hiddenError explains that an answer isn't shown because its secrets aren't known.
func hiddenError(err error) error {
	return fmt.Errorf("find the secrets to mask (--show-secrets skips this step): %w", err)
}

// valuesKey matches keys of settings, values and credentials in answers of all versions:
// values, acceptedValues, appliedValues, settings, repository.
var valuesKey = regexp.MustCompile(`(?i)(?:values|settings)$|^repository$`)

// secretsIn returns all values in settings, values and credentials whose keys look like
// secrets.
func secretsIn(answer any) []map[string]any {
	var found []any
	var look func(value any)
	look = func(value any) {
		switch v := value.(type) {
		case map[string]any:
			for key, inner := range v {
				if valuesKey.MatchString(key) {
					found = soundSecret(inner, found)
					continue
				}
				look(inner)
			}
		case []any:
			for _, inner := range v {
				look(inner)
			}
		}
	}
	look(answer)
	all := make([]map[string]any, len(found))
	for i, one := range found {
		all[i] = output.SecretOf(one)
	}
	return all
}

func soundSecret(value any, found []any) []any {
	switch v := value.(type) {
	case map[string]any:
		for key, inner := range v {
			if mask.SoundsSecret(key) {
				found = append(found, passwordOf(inner))
				continue
			}
			found = soundSecret(inner, found)
		}
	case []any:
		for _, inner := range v {
			found = soundSecret(inner, found)
		}
	case string:
		if password := passwordOf(v); password != v {
			found = append(found, password)
		}
	}
	return found
}

// passwordOf returns the password if the value is a URL with one, and otherwise the whole
// value. The other parts of a URL occur in many harmless texts.
func passwordOf(value any) any {
	text, _ := value.(string)
	where, err := url.Parse(text)
	if err != nil || where.User == nil {
		return value
	}
	if password, has := where.User.Password(); has {
		return password
	}
	return value
}

// hideTexts returns a copy of values in which all texts are masked, and all values whose keys
// look like secrets.
func hideTexts(values map[string]any) map[string]any {
	hidden, _ := hideText(values).(map[string]any)
	return hidden
}

func hideText(value any) any {
	switch v := value.(type) {
	case map[string]any:
		copied := make(map[string]any, len(v))
		for key, inner := range v {
			if _, text := inner.(string); !text && inner != nil && mask.SoundsSecret(key) {
				inner = schema.Masked
			}
			copied[key] = hideText(inner)
		}
		return copied
	case []any:
		copied := make([]any, len(v))
		for i, inner := range v {
			copied[i] = hideText(inner)
		}
		return copied
	case string:
		if v == "" {
			return v
		}
		return schema.Masked
	}
	return value
}
