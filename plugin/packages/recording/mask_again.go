package recording

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// MaskAgain returns a recorded run without the secrets that have become known since it was stored. Only a later
// rendering shows that a value of a hook reaches a Secret.
func MaskAgain(run report.RecordedRun, m mask.Masker) report.RecordedRun {
	result := &run.Result
	result.Error = mask.ScrubValue(m, result.Error)
	result.Panic = mask.ScrubValue(m, result.Panic)
	result.Stdout = scrubLines(m, result.Stdout)
	result.Stderr = scrubLines(m, result.Stderr)
	result.Values = scrubLines(m, result.Values)
	result.Operations = mask.ScrubValue(m, result.Operations)
	if run.Input != nil {
		run.Input = addStandIns(*run.Input, m)
	}
	return run
}

func scrubLines(m mask.Masker, lines []string) (scrubbed []string) {
	for _, line := range lines {
		scrubbed = append(scrubbed, mask.ScrubValue(m, line))
	}
	return scrubbed
}

func addStandIns(in report.RunInput, m mask.Masker) *report.RunInput {
	s := &standIns{paths: slices.Clone(in.StandIns)}
	hide := func(value any, path string) any { return s.replace(value, mask.ScrubValue(m, value), path, false) }
	in.Settings = asMap(hide(in.Settings, "settings"))
	in.Values = asMap(hide(in.Values, "values"))
	in.Contexts = slices.Clone(in.Contexts)
	for i, context := range in.Contexts {
		in.Contexts[i] = rewriteEntries(asMap(context), func(binding string, entry map[string]any, _, _ int) map[string]any {
			out := maps.Clone(entry)
			for _, key := range []string{"object", "filterResult"} {
				if entry[key] != nil {
					out[key] = hide(entry[key], report.Below(formatEntryPath(binding), key))
				}
			}
			return out
		})
	}
	slices.Sort(s.paths)
	in.StandIns = slices.Compact(s.paths)
	return &in
}
