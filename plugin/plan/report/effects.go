package report

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// effects masks the messages with the rules and the secret values of their sources.
func (b builder) effects(list []plan.Effect) []plan.Effect {
	out := slices.Clone(list)
	for i, e := range out {
		masker := b.masker
		var bodies []map[string]any
		for _, o := range e.Sources {
			if o.Ref.GroupKind().String() != "Secret" { // a message only names the keys of a Secret
				masker.Rules = slices.Concat(masker.Rules, o.MaskRules(b.rules))
				bodies = append(bodies, o.Live, o.Desired.Body, o.Diff.FullAfter)
			}
		}
		bodies = slices.DeleteFunc(bodies, func(body map[string]any) bool { return body == nil })
		text := hideShortWords(masker.ScrubAnswer(e.Predicate(), bodies...), masker.With(bodies...))
		out[i].Message, out[i].Sources = e.Object.String()+" "+text, nil
	}
	return out
}

// messageWord matches a word of a message, with the equals sign before a value.
var messageWord = regexp.MustCompile(`=?[\w.-]+`)

// hideShortWords hides the secrets that are so short that the masker only finds them in quotes.
// Counts stay visible.
func hideShortWords(text string, masker mask.Masker) string {
	return messageWord.ReplaceAllStringFunc(text, func(match string) string {
		word := strings.TrimPrefix(match, "=")
		isCount := strings.Trim(match, "0123456789") == ""
		if quoted := `"` + word + `"`; isCount || masker.Scrub(quoted) == quoted {
			return match
		}
		return strings.TrimSuffix(match, word) + mask.Hidden
	})
}

// CountWarnings returns the number of effects that are warnings.
func (r *Plan) CountWarnings() int {
	return len(slices.DeleteFunc(slices.Clone(r.Effects), func(e plan.Effect) bool { return e.Severity != plan.SeverityWarning }))
}
