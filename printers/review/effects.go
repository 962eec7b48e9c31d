package review

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	effectIndent = 4
	// maxMarkdownEffectBytes leaves most of a comment to the objects.
	maxMarkdownEffectBytes = 12000
)

// effectLines returns one line for each folded effect.
func (o layout) effectLines(list []plan.Finding) []styled {
	styles := map[plan.Severity]style{plan.SeverityWarning: styleBad, plan.SeverityNotChecked: styleNote}
	var out []styled
	for _, l := range printers.FoldEffects(list, o.Names, o.Explain) {
		out = append(out, as(styles[l.Severity], l.Sign()+" "+o.Names.Shorten(l.Text)))
	}
	return out
}

func (o layout) printEffects(p *printers.Printer, list []plan.Finding) {
	if len(list) == 0 {
		return
	}
	printLines(p, []styled{as(styleName, printers.EffectsTitle)})
	for _, line := range o.effectLines(list) {
		printLines(p, append(blanks(gap), line...).wrap(p.Options.TerminalColumns(), effectIndent+gap))
	}
	p.Line()
}

// markdownEffects returns the block of a comment. It is never folded.
func (o layout) markdownEffects(list []plan.Finding) string {
	if len(list) == 0 {
		return ""
	}
	var body strings.Builder
	lines := o.effectLines(list)
	for i, line := range lines {
		if body.Len()+len(line.String()) > min(maxMarkdownEffectBytes, printers.MaxCommentBytes/max(o.Parts, 1)/3) {
			fmt.Fprintf(&body, "  … and %d more lines (-o html shows them)\n", len(lines)-i)
			break
		}
		for _, part := range line.wrap(markdownColumns, effectIndent) {
			body.WriteString(part.String() + "\n")
		}
	}
	fence := "```"
	for _, run := range backticks.FindAllString(body.String(), -1) {
		fence = max(fence, run+"`")
	}
	return "**" + printers.EffectsTitle + "**\n\n" + fence + "diff\n" + body.String() + fence + "\n\n"
}
