package printers

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// refused prints an object that can't be written because of a conflict with another
// manager. It prints each field with a conflict and the possible solutions. It only
// counts the other differences, because nothing of the object is written.
func (p *printer) refused(o report.Object) {
	p.heading(string(o.Op), o)
	p.reason(o.Reason)
	contested := 0
	for _, d := range o.Differences {
		if d.Verdict != plan.VerdictConflict {
			continue
		}
		contested++
		p.line("  ", painted(p.paint.bad, fmt.Sprintf("conflict in %s: %s %s, the files have %s", clean(d.Path),
			ownersHave(d.Authors), oneLine(d.HasLive, d.Live), oneLine(d.HasDesired, d.Desired))))
	}
	p.noteUnapplied(len(o.Differences) - contested)
	if tools := plan.OwnersToAdopt(o.Differences); len(tools) > 0 {
		p.note("to take over the fields that " + strings.Join(tools, " and ") + " applied server-side, and overwrite their values: use --adopt")
	}
	if contested > 0 {
		p.note("to keep the live value: copy it into your files or chart values, or remove the field from them")
		p.note("to overwrite it: use --force-conflicts")
	}
}

// ownersHave returns the subject and the verb of a sentence about the owners of a field.
func ownersHave(authors []compare.Author) string {
	names := make([]string, len(authors))
	for i, a := range authors {
		names[i] = strconv.Quote(a.Manager)
	}
	switch names = slices.Compact(names); len(names) {
	case 0:
		return "another manager has"
	case 1:
		return "field manager " + names[0] + " has"
	}
	return "field managers " + strings.Join(names, ", ") + " have"
}

// blocked prints an object with changes to immutable fields.
func (p *printer) blocked(o report.Object) {
	p.heading(string(o.Op), o)
	p.reason(o.Reason)
	immutable := 0
	for _, d := range o.Differences {
		if d.Verdict != plan.VerdictImmutable {
			continue
		}
		immutable++
		p.line("  ", painted(p.paint.bad, fmt.Sprintf("%s: immutable: live %s, the files have %s", clean(d.Path),
			oneLine(d.HasLive, d.Live), oneLine(d.HasDesired, d.Desired))))
	}
	p.noteUnapplied(len(o.Differences) - immutable)
	if immutable > 0 {
		p.note(recreateNote(o))
	}
}

// recreateNote explains how to recreate an object.
func recreateNote(o report.Object) string {
	if o.NeedsRecreateAnnotation() {
		return `to resolve: restore the live value in the files, or delete and recreate the object ` +
			`with the annotation ` + plan.RecreateAnnotation + `: "true" (no flag does this for a ` + o.Kind + `)`
	}
	return "to resolve: restore the live value in the files, or delete and recreate the object with --recreate"
}

func (p *printer) reason(text string) {
	if text != "" {
		p.line("  ", painted(p.paint.bad, cleanParagraph(text, "    ")))
	}
}

func (p *printer) noteUnapplied(n int) {
	if n > 0 {
		p.note("the object isn't applied, so this view omits " + wording.Count(n, "other difference"))
	}
}

// ignored lists the differences of an object that the server undoes or that a rule
// ignores.
func (p *printer) ignored(o report.Object) {
	p.heading("ignored", o)
	for _, d := range o.Hidden {
		if d.Verdict == plan.VerdictLeft {
			p.line("  ", clean(d.Path), ": live ", oneLine(d.HasLive, d.Live), " stays, the files have ", oneLine(d.HasDesired, d.Desired))
			p.note("  " + cleanParagraph(d.Because, "      "))
			continue
		}
		p.line("  ", clean(d.Path), ": the server keeps ", oneLine(d.HasLive, d.Live),
			", the files have ", oneLine(d.HasDesired, d.Desired))
	}
}
