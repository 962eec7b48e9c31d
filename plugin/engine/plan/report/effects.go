package report

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// effects masks the messages with the rules and the secret values of their sources.
func (b builder) effects(list []plan.Finding) []plan.Finding {
	out := slices.Clone(list)
	hides := map[*plan.Object]bool{} // many effects may have the same large source
	hidesValues := func(o *plan.Object) bool {
		if _, isKnown := hides[o]; !isKnown {
			hides[o] = slices.ContainsFunc(listQuotedBodies(o), b.maskerFor(o).Hides)
		}
		return hides[o]
	}
	for i, e := range out {
		masker := b.masker
		var bodies []map[string]any
		if slices.ContainsFunc(e.Sources, hidesValues) {
			for _, o := range e.Sources {
				quoted := listQuotedBodies(o)
				if len(quoted) > 0 {
					masker = masker.WithRules(o.MaskRules(b.rules))
					bodies = append(bodies, quoted...)
				}
			}
		}
		text := hideShortWords(masker.ScrubAnswer(e.Predicate, bodies...), masker.With(bodies...))
		out[i].SetPredicate(text)
	}
	return out
}

// listQuotedBodies returns the versions of an object whose values a message may quote.
func listQuotedBodies(o *plan.Object) []map[string]any {
	if o.Ref.GroupKind().String() == "Secret" { // a message only names the keys of a Secret
		return nil
	}
	return slices.DeleteFunc([]map[string]any{o.Live, o.Desired.Body, o.Diff.FullAfter}, func(body map[string]any) bool {
		return body == nil
	})
}

// messageWord matches a word of a message, with the equals sign before a value.
var messageWord = regexp.MustCompile(`=?[\w.-]+`)

// hideShortWords hides the secrets that are so short that the masker only finds them in quotes.
// Counts stay visible.
func hideShortWords(text string, masker mask.Masker) string {
	return messageWord.ReplaceAllStringFunc(text, func(match string) string {
		word := strings.TrimPrefix(match, "=")
		isCount := strings.Trim(match, "0123456789") == ""
		quoted := `"` + word + `"`
		if isCount || masker.Scrub(quoted) == quoted {
			return match
		}
		return strings.TrimSuffix(match, word) + mask.Hidden
	})
}
