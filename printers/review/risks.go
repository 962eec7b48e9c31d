package review

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// maxRiskRows limits the list of risks. The entries still have each change.
	maxRiskRows = 12
	// maxRiskNameColumns limits the column of the objects.
	maxRiskNameColumns = 40
)

// groupRisks returns the texts of the risks by object.
func groupRisks(r *report.Plan) (byObject orderedGroups[object.Ref, string]) {
	for _, f := range slice.Filter(r.Remarks, plan.Finding.IsRisk) {
		byObject.add(object.Ref(f.Object), f.Predicate)
	}
	return byObject
}

// riskLines returns a row for each object to check. Many objects with the same risks share one.
func (o layout) riskLines(r *report.Plan) (lines []styled) {
	byObject := groupRisks(r)
	var byText orderedGroups[string, string]
	for i, ref := range byObject.keys {
		byText.add(printers.CleanCell(strings.Join(byObject.groups[i], ", ")), o.Names.Object(ref))
	}
	type row struct{ name, text string }
	var rows []row
	for i, text := range byText.keys {
		names := byText.groups[i]
		if len(names) >= minSharers && !o.Explain {
			names = []string{wording.List(names, 1)}
		}
		for _, name := range names {
			rows = append(rows, row{name, text})
		}
	}
	shown := rows
	if !o.Explain {
		shown = rows[:min(len(rows), maxRiskRows)]
	}
	width := 0
	for _, row := range shown {
		if own := unstyled(row.name).width(); own <= maxRiskNameColumns {
			width = max(width, own)
		}
	}
	for _, row := range shown {
		padding := max(width-unstyled(row.name).width(), 0) + gap
		line := slices.Concat(blanks(gap), as(styleName, row.name), blanks(padding), as(styleUpdate, row.text))
		lines = append(lines, line.fill(o.TerminalColumns(), valueIndent)...)
	}
	if more := len(rows) - len(shown); more > 0 {
		lines = append(lines, append(blanks(gap), piece{fmt.Sprintf("and %d more (--explain lists them)", more), styleNote}))
	}
	return lines
}

// newRiskFold returns the part of a comment with the risks. It has no lines without any.
func (o layout) newRiskFold(r *report.Plan) fold {
	f := fold{summary: "<b>To check</b>", open: true, isUrgent: true, essentialBytes: leastFolded}
	for _, line := range o.riskLines(r) {
		f.lines = append(f.lines, "!"+strings.TrimPrefix(line.String(), " "))
	}
	return f
}
