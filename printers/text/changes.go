package text

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// changes prints one block for each object with an operation, in the order of the plan.
func (p *printer) changes(r *report.Plan) error {
	for _, o := range r.WithHooks() {
		if err := p.block(o); err != nil {
			return fmt.Errorf("print %s: %w", printers.ObjectTitle(o), err)
		}
		if err := p.predecessor(o); err != nil {
			return fmt.Errorf("print %s: %w", printers.ObjectTitle(o), err)
		}
		if p.Options.ShowIgnored && len(o.Hidden) > 0 {
			p.printIgnored(o)
		}
	}
	return nil
}

func (p *printer) block(o report.Object) error {
	switch o.Op {
	case plan.OpNone:
		return nil
	case plan.OpRefuse:
		p.printConflicts(o)
	case plan.OpBlocked:
		p.printImmutable(o)
	case plan.OpError, plan.OpExists:
		p.heading(string(o.Op), o)
		p.reason(o.Reason)
	default:
		if err := p.diff(o); err != nil {
			return err
		}
	}
	p.printExplanations(o)
	p.noteHook(o)
	if o.Missing {
		p.Note(printers.MissingNote)
	}
	for _, note := range o.Notes {
		p.Note(printers.CleanParagraph(note, "    "))
	}
	if o.Unverified != "" {
		p.Note("not verified by the server: " + printers.CleanParagraph(o.Unverified, "    "))
	}
	return nil
}

func (p *printer) noteHook(o report.Object) {
	if len(o.HookEvents) > 0 {
		p.Note("a " + printers.DescribeHook(o))
	}
}

// predecessor prints the changes since the predecessor of an object, below the object's own block.
func (p *printer) predecessor(o report.Object) error {
	if o.Predecessor == nil {
		return nil
	}
	changed, ok := o.SincePredecessor()
	if !ok {
		p.Note("a new version: the diff is against " + printers.CleanCell(o.Predecessor.Name))
		return nil
	}
	before, after, err := printers.EncodePair(changed)
	if err != nil {
		return err
	}
	if o.Op == plan.OpNone {
		p.heading(printers.HeadingWord(o), o)
	}
	rows := printers.NewRows(before.Lines, after.Lines, linediff.Compare(before.Lines, after.Lines), p.Options.Context)
	var notes []string
	if o.Op == plan.OpNone { // it has no block of its own that shows the drift of its predecessor
		notes = annotate(rows, before, after, o.Differences, p.Options)
	}
	printers.MarkChanges(rows)
	p.Note(describePredecessor(o, len(rows) > 0))
	for _, r := range rows {
		p.DiffRow(r)
	}
	for _, note := range notes {
		p.Note(note)
	}
	return nil
}

func describePredecessor(o report.Object, differs bool) string {
	text := "it takes the place of " + printers.CleanCell(o.Predecessor.Name)
	if differs {
		return text + ", with these changes:"
	}
	return text + ", with the same content"
}

// printExplanations prints the reason for the verdict on each path of an object.
func (p *printer) printExplanations(o report.Object) {
	if !p.Options.Explain {
		return
	}
	for _, d := range o.Differences {
		if d.Because != "" {
			p.Note(printers.Clean(d.Path) + " (" + string(d.Verdict) + "): " + printers.CleanParagraph(d.Because, "    "))
		}
	}
}

func (p *printer) heading(word string, o report.Object) {
	p.Line(printers.Paint(p.Paint.Header, fmt.Sprintf("@@ %s %s @@",
		printers.CleanCell(word), printers.ObjectTitle(o))))
}

// diff prints the text diff of an object. If both texts are equal, it prints the
// heading and a note that explains the operation.
func (p *printer) diff(o report.Object) error {
	before, after, err := printers.EncodePair(o)
	if err != nil {
		return err
	}
	rs := printers.NewRows(before.Lines, after.Lines, linediff.Compare(before.Lines, after.Lines), p.Options.Context)
	notes := annotate(rs, before, after, o.Differences, p.Options)
	printers.MarkChanges(rs)

	p.heading(string(o.Op), o)
	for _, r := range rs {
		p.DiffRow(r)
	}
	if len(rs) == 0 {
		p.Note(unchangedNote(o))
	}
	for _, note := range notes {
		p.Note(note)
	}
	return nil
}

func unchangedNote(o report.Object) string {
	if o.Op == plan.OpAdopt {
		return "apply will adopt the object, and change only its ownership metadata"
	}
	return "no line of the object changes"
}
