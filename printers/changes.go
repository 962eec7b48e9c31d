package printers

import (
	"fmt"
	"strings"

	"github.com/fatih/color"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/linediff"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
)

// changes prints one block for each object with an operation, in the order of the plan.
func (p *printer) changes(r *report.Plan) error {
	for _, o := range r.Objects {
		if err := p.block(o); err != nil {
			return fmt.Errorf("print %s: %w", objectTitle(o), err)
		}
		if p.o.ShowIgnored && len(o.Hidden) > 0 {
			p.ignored(o)
		}
	}
	return nil
}

func (p *printer) block(o report.Object) error {
	switch o.Op {
	case plan.OpNone:
		return nil
	case plan.OpRefuse:
		p.refused(o)
	case plan.OpBlocked:
		p.blocked(o)
	case plan.OpError, plan.OpExists:
		p.heading(string(o.Op), o)
		p.reason(o.Reason)
	default:
		if err := p.diff(o); err != nil {
			return err
		}
	}
	p.explained(o)
	if o.Missing {
		p.note(missingNote)
	}
	for _, note := range o.Notes {
		p.note(cleanParagraph(note, "    "))
	}
	if o.Unverified != "" {
		p.note("not verified by the server: " + cleanParagraph(o.Unverified, "    "))
	}
	return nil
}

// explained prints the reason for the verdict on each path of an object.
func (p *printer) explained(o report.Object) {
	if !p.o.Explain {
		return
	}
	for _, d := range o.Differences {
		if d.Because != "" {
			p.note(clean(d.Path) + " (" + string(d.Verdict) + "): " + cleanParagraph(d.Because, "    "))
		}
	}
}

func (p *printer) heading(word string, o report.Object) {
	p.line(painted(p.paint.header, fmt.Sprintf("@@ %s %s @@", cleanCell(word), objectTitle(o))))
}

// note prints a line below a block. It begins with two blanks and "#". Encoded YAML
// never contains such a line.
func (p *printer) note(text string) {
	p.line("  ", painted(p.paint.comment, "# "+text))
}

// diff prints the text diff of an object. If both texts are equal, it prints the
// heading and a note that explains the operation.
func (p *printer) diff(o report.Object) error {
	before, after, err := encodePair(o)
	if err != nil {
		return err
	}
	rs := rows(before.lines, after.lines, linediff.Compare(before.lines, after.lines), p.o.Context)
	notes := annotate(rs, before, after, o.Differences, p.o)
	markChanges(rs)

	p.heading(string(o.Op), o)
	for _, r := range rs {
		p.row(r)
	}
	if len(rs) == 0 {
		p.note(unchangedNote(o))
	}
	for _, note := range notes {
		p.note(note)
	}
	return nil
}

// encodePair returns both versions of an object as text. If both exist, each text keeps
// an empty last line, as in kapp. A created or deleted object has no such line, so that
// all its lines have the same colour.
func encodePair(o report.Object) (before, after encoded, err error) {
	if before, after, err = encodeWith(yamlText, o); err != nil {
		// A character that YAML can't represent must not hide a change.
		before, after, err = encodeWith(jsonText, o)
	}
	return before, after, err
}

func encodeWith(encode func(map[string]any) (string, error), o report.Object) (before, after encoded, err error) {
	if before, err = encodeBody(o.Before, encode); err != nil {
		return before, after, err
	}
	after, err = encodeBody(o.After, encode)
	return before, after, err
}

func unchangedNote(o report.Object) string {
	if o.Op == plan.OpAdopt {
		return "apply will adopt the object, and change only its ownership metadata"
	}
	return "no line of the object changes"
}

func (p *printer) row(r row) {
	if r.kind == rowGap {
		p.line("  ...")
		return
	}
	var comment string
	if len(r.comments) > 0 {
		comment = "  " + painted(p.paint.comment, "# "+strings.Join(r.comments, "; "))
	}
	p.line(p.rowText(r), comment)
}

func (p *printer) rowColor(kind rowKind) *color.Color {
	switch kind {
	case rowRemoved:
		return p.paint.removed
	case rowAdded:
		return p.paint.added
	}
	return nil
}

// gutter returns the text in front of a line: two columns with line numbers and the
// sign, ten characters wide as in kapp, or only the sign.
func (p *printer) gutter(r row) string {
	if !p.o.LineNumbers {
		return string(rune(r.kind)) + " "
	}
	switch r.kind {
	case rowRemoved:
		return fmt.Sprintf("%3d     - ", r.left)
	case rowAdded:
		return fmt.Sprintf("    %3d + ", r.right)
	}
	return fmt.Sprintf("%3d,%3d   ", r.left, r.right)
}
