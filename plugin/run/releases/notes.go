package releases

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// PrintNotes prints NOTES.txt of each release that a plan has installed or upgraded. Notes often
// quote passwords, so it hides the secrets of all objects, hooks and values of the run.
func (s Set) PrintNotes(applied *plan.Plan, masker mask.Masker) {
	deployed := slices.DeleteFunc(s.toDeploy(applied), func(r Hooked) bool { return strings.TrimSpace(r.Notes) == "" })
	if len(deployed) == 0 {
		return
	}
	var bodies []map[string]any
	for _, result := range s.Results {
		for _, o := range result.Objects {
			bodies = append(bodies, o.Body)
		}
		for _, r := range result.Releases {
			bodies = append(bodies, r.NotesSecrets...)
			for _, h := range r.Hooks {
				bodies = append(bodies, h.Object.Body)
			}
		}
	}
	masker.Secrets = masker.Secrets.With(build.SecretsOf(s.Results))
	scrub := masker.Scrubber(bodies...)
	for _, r := range deployed {
		s.Log.Quote("Notes of release " + r.Name + ":\n" + strings.Trim(scrub(r.Notes), "\n"))
	}
}
