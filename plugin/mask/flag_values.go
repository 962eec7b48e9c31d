package mask

import (
	"slices"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// ShowsText reports whether a value of a keyed body has a text, or is that number.
func ShowsText(keyed map[string]any, text string) (found bool) {
	rewriteScalars(keyed, func(_ []string, value any) any {
		number, isNumber := object.NumberText(value)
		whole, isText := value.(string)
		found = found || (isNumber && number == text) || (isText && !IsKeyed(whole) && strings.Contains(whole, text))
		return value
	})
	return found
}

// FlagJudge tells which values of --set and its variants must not be stored.
type FlagJudge struct {
	secrets   *Secrets
	named     []string
	inSecrets sets.Set[string]
}

// NewFlagJudge takes the values of all flags, the objects that they have built, and the secrets of that build.
func NewFlagJudge(values map[string]any, bodies []map[string]any, secrets *Secrets) FlagJudge {
	return FlagJudge{secrets: secrets, named: FindNamed(values), inSecrets: collectSecretValues(bodies)}
}

// minPartBytes keeps a 1 or a true from matching each file in a Secret. Such a value only counts as a whole.
const minPartBytes = 3

// Hides reports whether a value, as text, is secret or goes into a Secret.
func (j FlagJudge) Hides(text string) bool {
	if text == "" {
		return false
	}
	hasNamed := slices.ContainsFunc(j.named, func(secret string) bool { return strings.Contains(text, secret) })
	if hasNamed || j.secrets.In(text) {
		return true
	}
	isNumber := !strings.ContainsFunc(text, isNoDigit)
	mayBePart := len(text) >= minPartBytes && text != "true" && text != "false"
	for value := range j.inSecrets {
		switch {
		case strings.TrimSpace(value) == strings.TrimSpace(text):
			return true
		case !mayBePart || !strings.Contains(value, text):
		case !isNumber || slices.Contains(strings.FieldsFunc(value, isNoDigit), text):
			return true
		}
	}
	return false
}

func isNoDigit(r rune) bool { return !unicode.IsDigit(r) }
