package review

import (
	"cmp"
	"html"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// markdownReserve is the room for the note about omitted entries.
	markdownReserve = 400
	// leastFolded is the number of bytes that each part keeps before whole parts are left out.
	leastFolded = 600
	// markdownColumns fit into a comment without scrolling.
	markdownColumns = 100
	// maxSummaryColumns has room for the images of a large Pod.
	maxSummaryColumns = 2000
	// maxUnfoldedLines is the number of lines that a comment shows without a click, besides losses and refusals.
	maxUnfoldedLines = 100
	// maxUnfoldedContent is the size of a plan whose new objects show their YAML without a click.
	maxUnfoldedContent = 50
)

// fold is a part of a comment. Without lines it has nothing to unfold.
type fold struct {
	summary string
	lines   []string
	open    bool
	// content is the YAML of new objects. It only gets the room that the lines of all parts leave.
	content       []string
	isContentOpen bool
	// isUrgent is set for a loss or a refusal. Its first essentialBytes are cut last.
	isUrgent       bool
	essentialBytes int
}

// Markdown prints a plan as a comment for a pull request, with the most urgent objects first. Text
// of users only appears in code blocks and in escaped HTML.
func Markdown(r *report.Plan, options printers.Options) error {
	o := newLayout(r, options)
	o.Columns = markdownColumns
	o.keepsLines = true
	o.fullView = "" // the reader of a comment can't run the command
	head := "**" + closing(r).String() + "**\n\n"
	if r.Context != "" {
		head += "<p>Context: " + codeElement(printers.CleanCell(r.Context)) + "</p>\n\n"
	}
	head += markdownRefusals(r.TitleObstacles()+".", o.listRefusals(r))
	folds, urgent, err := o.listFolds(r)
	if err != nil {
		return err
	}
	// Only refusals, warnings and losses rank above the risks.
	switch risks := o.newRiskFold(r); {
	case risks.lines == nil:
	case urgent == 0 && r.CountWarnings() == 0:
		text, _ := risks.markdown(maxMarkdownEffectBytes / max(o.Parts, 1))
		head += text
	default:
		folds = slices.Insert(folds, urgent, risks)
	}
	head += o.markdownEffects(o.effects)
	unfold(folds)
	foot := ""
	if r.Disclaimer != "" {
		foot = "<p>" + html.EscapeString(printers.CleanCell(r.Disclaimer)) + "</p>\n\n"
	}
	room := printers.MaxCommentBytes/max(o.Parts, 1) - markdownReserve - len(head) - len(foot)
	p := printers.NewPrinter(options)
	p.Write(head + fitFolds(folds, max(0, room)) + foot)
	return p.Flush()
}

// listFolds returns the parts in the order of their urgency. The notes come last, unless one is about a likely mistake.
// urgent is the number of parts with such notes, refusals and losses.
func (o layout) listFolds(r *report.Plan) (folds []fold, urgent int, err error) {
	beforeChanges := 0
	for _, e := range urgentFirst(o.group(o.entries(r))) {
		f, err := o.newFold(e)
		if err != nil {
			return nil, 0, err
		}
		folds = append(folds, f)
		if e.attention >= attentionLoss {
			urgent++
		}
		if e.attention >= attentionDrift {
			beforeChanges++
		}
	}
	var added []fold
	for _, s := range printers.GroupAdded(r.Added, cmp.Or(r.AddedRemedy, printers.RemoveAddedInPlan), o.Names) {
		added = append(added, fold{summary: "<b>" + s.Title + "</b>", lines: formatDiffLines(o.addedLines(s))})
	}
	folds = slices.Insert(folds, beforeChanges, added...)
	notes := o.documentNotes(r)
	f := fold{summary: wording.Count(len(notes), "note"), lines: notes, open: len(r.Remarks.Mistakes()) > 0}
	switch {
	case f.open:
		f.essentialBytes = leastFolded
		return slices.Insert(folds, 0, f), urgent + 1, nil
	case len(notes) > 0:
		return append(folds, f), urgent, nil
	}
	return folds, urgent, nil
}

// newFold returns the part for an entry. A refusal starts with its reason, since a long part loses its end.
func (o layout) newFold(e *entry) (fold, error) {
	f := fold{
		summary:  strings.TrimSpace("<b>" + codeElement(e.title.String()) + "</b> " + codeElement(e.facts.String())),
		open:     e.attention == attentionRefusal,
		isUrgent: e.attention >= attentionLostField,
	}
	items := e.items
	switch {
	case e.attention == attentionRefusal:
		isReason := func(it item) bool { return it.remark.Style == styleBad }
		items = append(slice.Filter(items, isReason), slice.Reject(items, isReason)...)
		f.essentialBytes = leastFolded
	case f.isUrgent:
		isLoss := func(it item) bool { return it.isLostField || (e.isBlock() && !it.isField()) }
		for _, line := range o.itemLines(slice.Filter(items, isLoss)) {
			f.essentialBytes += len(line.String()) + 1
		}
	}
	f.lines = formatDiffLines(o.itemLines(items))
	if e.attention != attentionNew && !e.showsMainFacts() {
		return f, nil
	}
	for _, member := range slice.Filter(e.listObjects(), (*entry).showsMainFacts) {
		content, err := yamlLines(member.object)
		if err != nil {
			return f, err
		}
		if f.content != nil {
			f.content = append(f.content, "---")
		}
		for _, line := range content {
			f.content = append(f.content, limitLength(line.String()))
		}
	}
	return f, nil
}

// formatDiffLines moves the sign of each line into the first column, where it gets its colour.
func formatDiffLines(lines []styled) []string {
	var out []string
	for _, line := range lines {
		text := line.String()
		first := slices.IndexFunc(line, func(p piece) bool { return strings.TrimSpace(p.Text) != "" })
		if first >= 0 && line[first].Style != "" {
			text = signedLine.ReplaceAllString(text, "$2$1$3")
		}
		if strings.HasPrefix(text, " ") {
			text = chooseSign(line) + text[1:]
		}
		out = append(out, text)
	}
	return out
}

// chooseSign returns the first character for a row that has its values after its label. A forge colours ! too.
func chooseSign(line styled) string {
	has := func(s style) bool { return slices.ContainsFunc(line, func(p piece) bool { return p.Style == s }) }
	switch {
	case has(styleUpdate), has(styleOld) && has(styleNew):
		return "!"
	case has(styleNew):
		return "+"
	case has(styleOld):
		return "-"
	}
	return " "
}

// unfold opens the parts that fit into the first lines, in their order.
func unfold(folds []fold) {
	room := maxUnfoldedLines
	total := 0
	for i, f := range folds {
		total += 1 + len(f.lines) + len(f.content)
		if len(f.lines) <= room {
			folds[i].open = true
			room -= len(f.lines)
		}
	}
	for i := range folds {
		folds[i].isContentOpen = total <= maxUnfoldedContent
	}
}

var (
	signedLine = regexp.MustCompile(`^( {6}| {2})([-+!])( |$)`)
	backticks  = regexp.MustCompile("`{3,}")
)

func codeElement(text string) string {
	if text == "" {
		return ""
	}
	return "<code>" + html.EscapeString(printers.MiddleCut(text, maxSummaryColumns)) + "</code>"
}

// markdown returns the part, with its lines cut to the given number of bytes.
func (f fold) markdown(maxBytes int) (text string, whole bool) {
	if len(f.lines) == 0 {
		return "<div>" + f.summary + "</div>\n\n", true
	}
	lines := f.lines
	over := slices.IndexFunc(lines, func(line string) bool { maxBytes -= len(line) + 1; return maxBytes < 0 })
	if over >= 0 {
		lines = append(slices.Clip(lines[:over]), "… "+wording.Count(len(lines)-over, "more line"))
	}
	body := strings.Join(lines, "\n")
	fence := "```"
	for _, run := range backticks.FindAllString(body, -1) {
		fence = max(fence, run+"`")
	}
	start := "<details>"
	if f.open {
		start = "<details open>"
	}
	return start + "<summary>" + f.summary + "</summary>\n\n" + fence + "diff\n" + body + "\n" + fence + "\n\n</details>\n\n", over < 0
}
