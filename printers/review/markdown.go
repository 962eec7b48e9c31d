package review

import (
	"cmp"
	"fmt"
	"html"
	"math"
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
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
	// maxUnfoldedLines is the size of a small plan, which a comment shows unfolded.
	maxUnfoldedLines = 50
)

// fold is a part of a comment. Without lines it has nothing to unfold.
type fold struct {
	summary string
	lines   []string
	// content is the YAML of a new object. It only gets the room that the lines of all parts leave.
	content []string
	open    bool
}

// Markdown prints a plan as a comment for a pull request, with the most urgent objects first. Text
// of users only appears in code blocks and in escaped HTML.
func Markdown(r *report.Plan, options printers.Options) error {
	o := newLayout(r, options)
	o.Columns = markdownColumns
	head := "**" + closing(r).String() + "**\n\n"
	if r.Context != "" {
		head += "<p>Context: " + codeElement(printers.CleanCell(r.Context)) + "</p>\n\n"
	}
	head += markdownRefusals(o.listRefusals(r))
	head += o.markdownEffects(o.effects)
	var folds []fold
	notes := o.documentNotes(r)
	if len(notes) > 0 {
		folds = append(folds, fold{summary: wording.Count(len(notes), "note"), lines: notes, open: len(r.Remarks.Mistakes()) > 0})
	}
	for _, s := range printers.GroupAdded(r.Added, cmp.Or(r.AddedRemedy, printers.RemoveAddedInPlan), o.Names) {
		f := fold{summary: "<b>" + s.Title + "</b>"}
		for _, line := range o.addedLines(s) {
			f.lines = append(f.lines, line.String())
		}
		folds = append(folds, f)
	}
	for _, e := range urgentFirst(o.share(o.entries(r))) {
		f, err := o.newFold(e)
		if err != nil {
			return fmt.Errorf("print %s: %w", printers.ObjectTitle(e.object), err)
		}
		folds = append(folds, f)
	}
	unfoldIfSmall(folds)
	p := printers.NewPrinter(options)
	p.Write(head + fitFolds(folds, max(0, printers.MaxCommentBytes/max(o.Parts, 1)-markdownReserve-len(head))))
	return p.Flush()
}

// newFold returns the part for an entry. A refusal is unfolded. It starts with its reason, since a long
// part loses its end.
func (o layout) newFold(e entry) (fold, error) {
	f := fold{
		summary: "<b>" + codeElement(e.title.String()) + "</b> " + codeElement(e.facts.String()),
		open:    e.attention == attentionRefusal,
	}
	if f.open {
		isReason := func(it item) bool { return it.remark.Style == styleBad }
		isOther := func(it item) bool { return !isReason(it) }
		e.items = append(slice.Reject(e.items, isOther), slice.Reject(e.items, isReason)...)
	}
	for _, line := range o.ownItemLines(e) {
		f.lines = append(f.lines, signedLine.ReplaceAllString(line.String(), "$2$1$3"))
	}
	if !e.showsMainFacts() {
		return f, nil
	}
	content, err := yamlLines(e.object)
	for _, line := range content {
		f.content = append(f.content, limitLength(line.String()))
	}
	return f, err
}

func unfoldIfSmall(folds []fold) {
	lines := 0
	for _, f := range folds {
		lines += 1 + len(f.lines) + len(f.content)
	}
	for i := range folds {
		folds[i].open = folds[i].open || lines <= maxUnfoldedLines
	}
}

var (
	// signedLine finds the sign of a line. It has to be in the first column to get its colour.
	signedLine = regexp.MustCompile(`^( {6}| {2})([-+!])( |$)`)
	backticks  = regexp.MustCompile("`{3,}")
)

func codeElement(text string) string {
	if text == "" {
		return ""
	}
	return "<code>" + html.EscapeString(limitLength(text)) + "</code>"
}

// fitFolds shortens the longest parts until all fit. If that isn't enough, it leaves out the last.
// The content of new objects gets the remaining room.
func fitFolds(folds []fold, room int) string {
	fit := func(each int) (parts []string, size, shortened int) {
		for _, f := range folds {
			part, whole := f.markdown(each)
			if size+len(part) > room {
				break
			}
			parts = append(parts, part)
			size = size + len(part)
			if !whole {
				shortened++
			}
		}
		return parts, size, shortened
	}
	tooLong := sort.Search(room, func(each int) bool { parts, _, _ := fit(each); return len(parts) < len(folds) })
	parts, size, shortened := fit(max(tooLong-1, leastFolded))
	var gaps []string
	dropped := len(folds) - len(parts)
	if shortened+dropped > 0 {
		gaps = append(gaps, fmt.Sprintf("%d of %d entries are shortened, and the last %d are left out. ",
			shortened, len(folds), dropped))
	}
	cut := addContents(folds, parts, room-size)
	if cut > 0 {
		gaps = append(gaps, "The content of "+wording.Count(cut, "new object")+" is shortened or left out. ")
	}
	if gaps != nil {
		parts = append(parts, "> **This comment is incomplete:** "+strings.Join(gaps, "")+"The first line counts all objects. `-o html` shows everything.\n")
	}
	return strings.Join(parts, "")
}

// addContents adds the content of new objects to their parts, the smallest first. Those that don't fit
// share the last room. It returns their number.
func addContents(folds []fold, parts []string, room int) (cut int) {
	var order []int
	complete := map[int]string{}
	for i, f := range folds[:len(parts)] {
		if len(f.content) > 0 {
			order = append(order, i)
			complete[i], _ = f.withContent().markdown(math.MaxInt)
		}
	}
	slices.SortStableFunc(order, func(a, b int) int { return len(complete[a]) - len(complete[b]) })
	for done, i := range order {
		part := complete[i]
		if len(part)-len(parts[i]) > room {
			cut++
			share := room / (len(order) - done)
			part, _ = folds[i].withContent().markdown(share - leastFolded/2)
			if share < leastFolded || len(part)-len(parts[i]) > room {
				continue
			}
		}
		room = room - len(part) + len(parts[i])
		parts[i] = part
	}
	return cut
}

func (f fold) withContent() fold {
	f.lines = slices.Concat(f.lines, f.content)
	return f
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
