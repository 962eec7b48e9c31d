package remote

import (
	"fmt"
	"regexp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

// withheld replaces a text whose secrets aren't known.
const withheld = "the message is hidden because it may contain secrets (use --show-secrets to see it)"

// newGuard masks the data of an application in Deckhouse. Deckhouse doesn't report which values
// are secret, so all texts in values are hidden. Values whose keys look like secrets are also
// removed from all other texts.
func (h *inventory) newGuard() debug.Guard {
	return debug.Guard{Strict: true, Hide: debug.Hide{Values: mask.Texts, Secrets: h.secrets, Masker: h.masker}}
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
					found = append(found, mask.FindNamed(inner))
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
	return []map[string]any{mask.AsSecret(found...)}
}
