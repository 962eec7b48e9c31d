package text

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// printConflicts prints an object that can't be written because of a conflict with another
// manager. It prints each field with a conflict and the possible solutions. It only
// counts the other differences, because nothing of the object is written.
func (p *printer) printConflicts(o report.Object) {
	p.heading(string(o.Op), o)
	p.reason(o.ReasonBesidesConflicts())
	contested := 0
	for _, d := range o.Differences {
		if d.Verdict != plan.VerdictConflict {
			continue
		}
		contested++
		p.Line("  ", printers.Paint(p.Paint.Bad, fmt.Sprintf("conflict in %s: %s %s, the files have %s", printers.Clean(d.Path),
			ownersHave(d.Authors), printers.OneLine(d.HasLive, d.Live), printers.OneLine(d.HasDesired, d.Desired))))
	}
	p.noteUnapplied(len(o.Differences) - contested)
	tools := plan.OwnersToAdopt(o.Differences)
	if len(tools) > 0 {
		p.Note(cmp.Or(plan.AdviseOnArgo(tools),
			"to take over the fields that "+strings.Join(tools, " and ")+" applied server-side, and overwrite their values: use --adopt"))
	}
	if contested > 0 {
		p.Note("to keep the live value: copy it into your files or chart values, or remove the field from them")
		p.Note("to overwrite it: use --force-conflicts")
	}
}

// ownersHave returns the subject and the verb of a sentence about the owners of a field.
func ownersHave(authors []compare.Author) string {
	names := make([]string, len(authors))
	for i, a := range authors {
		names[i] = strconv.Quote(a.Manager)
	}
	names = slices.Compact(names)
	switch len(names) {
	case 0:
		return "another manager has"
	case 1:
		return "field manager " + names[0] + " has"
	}
	return "field managers " + strings.Join(names, ", ") + " have"
}

// printImmutable prints an object with changes to immutable fields.
func (p *printer) printImmutable(o report.Object) {
	p.heading(string(o.Op), o)
	p.reason(o.ReasonBesidesConflicts())
	immutable := 0
	for _, d := range o.Differences {
		if d.Verdict != plan.VerdictImmutable {
			continue
		}
		immutable++
		p.Line("  ", printers.Paint(p.Paint.Bad, fmt.Sprintf("%s: immutable: live %s, the files have %s", printers.Clean(d.Path),
			printers.OneLine(d.HasLive, d.Live), printers.OneLine(d.HasDesired, d.Desired))))
	}
	p.noteUnapplied(len(o.Differences) - immutable)
	if immutable > 0 {
		p.Note(printers.RecreateNote(o))
	}
}

func (p *printer) reason(text string) {
	if text != "" {
		p.Line("  ", printers.Paint(p.Paint.Bad, printers.CleanParagraph(text, "    ")))
	}
}

func (p *printer) noteUnapplied(n int) {
	if n > 0 {
		p.Note("the object isn't applied, so this view omits " + wording.Count(n, "other difference"))
	}
}

// printIgnored lists the differences of an object that the server undoes or that a rule
// ignores.
func (p *printer) printIgnored(o report.Object) {
	p.heading("ignored", o)
	for _, d := range o.Hidden {
		if d.Verdict == plan.VerdictLeft {
			p.Line("  ", printers.Clean(d.Path), ": live ", printers.OneLine(d.HasLive, d.Live), " stays, the files have ", printers.OneLine(d.HasDesired, d.Desired))
			p.Note("  " + printers.CleanParagraph(d.Because, "      "))
			continue
		}
		p.Line("  ", printers.Clean(d.Path), ": the server keeps ", printers.OneLine(d.HasLive, d.Live),
			", the files have ", printers.OneLine(d.HasDesired, d.Desired))
	}
}
