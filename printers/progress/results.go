package progress

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// maxAlike limits the names of further objects with the same result and the same reason.
	maxAlike = 3
	// maxExplained limits the failures with all details. The others have their most telling line.
	maxExplained = 3
	// maxFailures and maxUndone limit the different reasons of failed and of skipped objects.
	maxFailures = 10
	maxUndone   = 3
	// closingLines are the lines that the command prints after the results.
	closingLines = 6
)

// results returns the lines that stay on the screen after the run. Failures are last, next to the
// error of the run. Objects without remarks are only counted if the screen has no room for them.
func (m *liveModel) results() []string {
	var plain, remarks, undone, problems []*row
	for _, r := range m.rows {
		switch {
		case r.isProblem():
			problems = append(problems, r)
		case r.isUndone():
			undone = append(undone, r)
		case r.hasRemarks():
			remarks = append(remarks, r)
		case !r.isHidden():
			plain = append(plain, r)
		}
	}
	failures := m.groupAlike(problems)
	for i := maxExplained; i < len(failures); i++ {
		failures[i].Details = failures[i].Details[:min(len(failures[i].Details), 1)]
	}
	last := slices.Concat(mergeAlike(m.groupAlike(remarks), len(remarks)), mergeAlike(m.groupAlike(undone), maxUndone), mergeAlike(failures, maxFailures))
	room := max(maxAlike, m.height-closingLines-len(printers.ObjectLines(last, m.paint, m.width)))
	var first []printers.ObjectRow
	for _, r := range plain[:min(len(plain), room)] {
		first = append(first, m.describe(r))
	}
	more := len(plain) - len(first)
	if more > 0 {
		first = append(first, printers.ObjectRow{
			Mark:  printers.MarkDone,
			Name:  fmt.Sprintf("and %d more", more),
			Facts: "done",
		})
	}
	return printers.ObjectLines(append(first, last...), m.paint, m.width)
}

// alike is the first of several objects with the same facts and details. others are the names of
// the rest.
type alike struct {
	printers.ObjectRow
	others []string
}

func (m *liveModel) groupAlike(rows []*row) []alike {
	var groups []alike
	positions := map[string]int{}
	for _, r := range rows {
		shown := m.describe(r)
		key := shown.Facts + "\n" + strings.Join(shown.Details, "\n")
		if i, found := positions[key]; found {
			groups[i].others = append(groups[i].others, shown.Name)
			continue
		}
		positions[key] = len(groups)
		groups = append(groups, alike{ObjectRow: shown})
	}
	return groups
}

// mergeAlike returns one row for each group, so that its reason is printed once. The groups after
// the limit are counted.
func mergeAlike(groups []alike, limit int) []printers.ObjectRow {
	var rows []printers.ObjectRow
	more := 0
	for i, g := range groups {
		if i >= limit {
			more += 1 + len(g.others)
			continue
		}
		if len(g.others) > 0 {
			g.Details = append(slices.Clip(g.Details), "the same for "+wording.List(g.others, maxAlike))
		}
		rows = append(rows, g.ObjectRow)
	}
	if more > 0 {
		rows = append(rows, printers.ObjectRow{
			Mark:  groups[limit].Mark,
			Name:  fmt.Sprintf("and %d more", more),
			Facts: "--progress lines prints every reason",
		})
	}
	return rows
}
