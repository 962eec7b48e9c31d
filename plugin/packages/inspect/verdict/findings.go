package verdict

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"

// SplitFindings separates the findings of lint that an earlier save had from the new ones. A finding stays the same
// if an edit moves it to another line.
func SplitFindings(findings, earlier []report.Finding) (added, known []report.Finding) {
	counts := map[report.Finding]int{}
	for _, f := range earlier {
		counts[withoutLine(f)]++
	}
	for _, f := range findings {
		if counts[withoutLine(f)] == 0 {
			added = append(added, f)
			continue
		}
		counts[withoutLine(f)]--
		known = append(known, f)
	}
	return added, known
}

func withoutLine(f report.Finding) report.Finding {
	f.Line = 0
	return f
}
