package releases

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

// ChartNotes is the masked NOTES.txt of a release.
type ChartNotes struct{ Release, Text string }

// ListNotes returns NOTES.txt of each release that a plan has installed or upgraded. Notes often
// quote passwords, so it hides the secrets of all objects, hooks and values of the run.
func (s Set) ListNotes(applied *plan.Plan, masker mask.Masker) (all []ChartNotes) {
	deployed := slices.DeleteFunc(s.toDeploy(applied), func(r Hooked) bool { return strings.TrimSpace(r.Notes) == "" })
	if len(deployed) == 0 {
		return nil
	}
	var bodies []map[string]any
	var names []string
	for _, result := range s.Results {
		for _, o := range result.Objects {
			bodies = append(bodies, o.Body)
		}
		for _, r := range result.Releases {
			bodies = append(bodies, r.NotesSecrets...)
			names = append(names, r.ListNames()...)
			for _, h := range r.Hooks {
				bodies = append(bodies, h.Object.Body)
			}
		}
	}
	masker = masker.WithSecrets(builder.SecretsOf(s.Results)).With(bodies...)
	masker = masker.WithSecrets(masker.Secrets().WithNames(nil, names...))
	for _, r := range deployed {
		all = append(all, ChartNotes{r.Name, strings.Trim(masker.ScrubOutput(r.Notes), "\n")})
	}
	return all
}
