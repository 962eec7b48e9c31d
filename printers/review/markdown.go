package review

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const (
	// mostMarkdown is below the 65,536 characters of a comment on GitHub. It is counted in bytes.
	mostMarkdown = 65000
	// markdownReserve is the room for the note about omitted entries.
	markdownReserve = 300
	// leastFolded is the number of bytes that each part keeps before whole parts are left out.
	leastFolded = 600
	// markdownColumns fit into a comment without scrolling.
	markdownColumns = 100
)

// fold is a part of a comment. Without lines it has nothing to unfold.
type fold struct {
	summary string
	lines   []string
}

// Markdown prints a plan as a comment for a pull request, with the most urgent objects first. Text
// of users only appears in code blocks and in escaped HTML.
func Markdown(r *report.Plan, o printers.Options) error {
	o.Columns = markdownColumns
	head := "**" + closing(r).String() + "**\n\n"
	if r.Context != "" {
		head += "<p>Context: " + codeElement(printers.CleanCell(r.Context)) + "</p>\n\n"
	}
	var folds []fold
	if notes := documentNotes(r, o); len(notes) > 0 {
		folds = append(folds, fold{wording.Count(len(notes), "note"), notes})
	}
	for _, s := range printers.GroupAdded(r.Added, printers.RemoveAddedInPlan) {
		f := fold{summary: "<b>" + s.Title + "</b>"}
		for _, line := range (layout{o}).addedLines(s) {
			f.lines = append(f.lines, line.String())
		}
		folds = append(folds, f)
	}
	for _, e := range urgentFirst(share(layout{o}.entries(r))) {
		f := fold{summary: "<b>" + codeElement(e.title.String()) + "</b> " + codeElement(e.facts.String())}
		for _, line := range (layout{o}).itemLines(e) {
			f.lines = append(f.lines, signedLine.ReplaceAllString(line.String(), "$2$1"))
		}
		folds = append(folds, f)
	}
	p := printers.NewPrinter(o)
	p.Write(head + fitFolds(folds, mostMarkdown-markdownReserve-len(head)))
	return p.Flush()
}

var (
	// signedLine finds the sign of a line. It has to be in the first column to get its colour.
	signedLine = regexp.MustCompile(`^( {6}| {2})([-+!])`)
	backticks  = regexp.MustCompile("`{3,}")
)

func codeElement(text string) string {
	if text == "" {
		return ""
	}
	return "<code>" + html.EscapeString(limitLength(text)) + "</code>"
}

// fitFolds shortens the longest parts until all fit. If that isn't enough, it leaves out the last.
func fitFolds(folds []fold, room int) string {
	join := func(each int) (text string, shortened, dropped int) {
		var b strings.Builder
		for i, f := range folds {
			part, whole := f.markdown(each)
			if b.Len()+len(part) > room {
				return b.String(), shortened, len(folds) - i
			}
			if b.WriteString(part); !whole {
				shortened++
			}
		}
		return b.String(), shortened, 0
	}
	tooLong := sort.Search(room, func(each int) bool { _, _, dropped := join(each); return dropped > 0 })
	text, shortened, dropped := join(max(tooLong-1, leastFolded))
	if shortened+dropped == 0 {
		return text
	}
	return text + fmt.Sprintf("> **This comment is incomplete:** %d of %d entries are shortened, and the last %d are left out. "+
		"The first line counts all objects. `-o html` shows everything.\n", shortened, len(folds), dropped)
}

// markdown returns the part, with its lines cut to the given number of bytes.
func (f fold) markdown(most int) (text string, whole bool) {
	if len(f.lines) == 0 {
		return "<div>" + f.summary + "</div>\n\n", true
	}
	lines := f.lines
	over := slices.IndexFunc(lines, func(line string) bool { most -= len(line) + 1; return most < 0 })
	if over >= 0 {
		lines = append(slices.Clip(lines[:over]), "… "+wording.Count(len(lines)-over, "more line"))
	}
	body, fence := strings.Join(lines, "\n"), "```"
	for _, run := range backticks.FindAllString(body, -1) {
		fence = max(fence, run+"`")
	}
	return "<details><summary>" + f.summary + "</summary>\n\n" + fence + "diff\n" + body + "\n" + fence + "\n\n</details>\n\n", over < 0
}
