package review

import (
	"html"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// listRefusals returns the obstacles of a plan and the ways on, for a reader who doesn't see the exit code.
func (o layout) listRefusals(r *report.Plan) (lines []string) {
	list := r.Obstacles.Lasting()
	for _, text := range append(list.ListReasons(new("")), list.ListAdvice()...) { // the objects follow with their reasons
		for line := range strings.SplitSeq(text, "\n") {
			lines = append(lines, printers.CleanCell(o.Names.Shorten(line)))
		}
	}
	return lines
}

// markdownRefusals returns the block of a comment. It is never folded.
func markdownRefusals(title string, reasons []string) string {
	if len(reasons) == 0 {
		return ""
	}
	block := "<p><b>" + title + "</b></p>\n\n"
	for _, reason := range reasons {
		block += "<p><code>" + html.EscapeString(reason) + "</code></p>\n\n"
	}
	return block
}
