package input

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxSharedNames limits the files in a note.
const maxSharedNames = 10

// listNotes returns the notes about the baseline, and about the limits of a comparison with it.
func (b *baseline) listNotes(hasCharts bool) (notes plan.Findings) {
	notes.Add(b.describeLimits(hasCharts))
	notes.AddEach(plan.SeverityInfo, plan.TypeComparison, b.notes)
	if len(b.shared) > 0 {
		notes.Add(describeShared(b.shared))
	}
	if hasCharts {
		note := plan.Note(plan.TypeComparison,
			"charts are rendered as a first installation with Helm's default APIs. Random values and times are constants")
		note.IsDisclaimer = true
		notes.Add(note)
	}
	return notes
}

func (b *baseline) describeLimits(hasCharts bool) plan.Finding {
	const unchecked = " without a cluster. Not checked: drift, conflicts, immutable fields"
	note := plan.Note(plan.TypeComparison, "compared with %s,%s, the server's defaults and validation, what --prune would delete, "+
		"and the effects that depend on live objects (endpoints, volumes, missing references, refused Pods)", b.name, unchecked)
	note.IsDisclaimer = true
	note.ShortMessage = "Compared with " + b.name + "," + unchecked
	if b.hasFiles { // their paths are on the command line, and would take further rows
		note.ShortMessage = "Compared" + unchecked
	}
	if hasCharts {
		note.ShortMessage += ", upgrades of charts"
	}
	note.ShortMessage += "."
	return note
}

// describeShared lists the files that git doesn't track. Most of them are downloaded charts, so the note needs --explain.
// But a file that looks like a manifest may hide a change.
func describeShared(paths []string) plan.Finding {
	manifests := slice.Filter(paths, builder.HasObjectSuffix)
	others := slice.Reject(paths, builder.HasObjectSuffix)
	note := plan.Note(plan.TypeComparison, "the same on both sides, because git doesn't track them: %s",
		wording.List(slices.Concat(manifests, others), maxSharedNames))
	note.IsStanding = len(manifests) == 0
	return note
}
