package printers

import (
	"bufio"
	"fmt"
	"io"
	"strings"
)

// Printer collects the output of one call. Only flush returns write errors.
type Printer struct {
	Options Options
	Paint   Palette
	out     *bufio.Writer
	// wrote is set if there is any output. The next part is then separated by an empty
	// line.
	wrote bool
}

// NewPrinter returns a printer that writes to Options.Out. The caller must call Flush.
func NewPrinter(o Options) *Printer {
	out := o.Out
	if out == nil {
		out = io.Discard
	}
	return &Printer{Options: o, Paint: NewPalette(o.Color), out: bufio.NewWriter(out)}
}

// Flush writes the remaining output and returns the first write error.
func (p *Printer) Flush() error {
	if err := p.out.Flush(); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return nil
}

// Line prints texts and a line break.
func (p *Printer) Line(parts ...string) {
	p.Write(strings.Join(parts, ""))
	_ = p.out.WriteByte('\n') // see Write
	p.wrote = true
}

// Text prints a sentence like Line, after Options.Fit.
func (p *Printer) Text(parts ...string) { p.Line(p.Options.Fit(strings.Join(parts, ""), Gap)) }

// Manifest prints the heading above the objects of a manifest. name is escaped here.
func (p *Printer) Manifest(name string) {
	p.Part()
	p.Line(strings.Join(Wrap(Paint(p.Paint.Comment, p.Options.NameUnit()+" "+CleanCell(name)), p.Options.TerminalColumns(), Gap), "\n"))
}

// Part starts a new part of the output.
func (p *Printer) Part() {
	if p.wrote {
		p.Write("\n")
	}
}

// Write prints a text after EscapeOutput. It ignores errors: bufio.Writer keeps the first one, and Flush returns it.
func (p *Printer) Write(text string) { _, _ = p.out.WriteString(EscapeOutput(text, p.Options.Color)) }

// Note prints a line below a block. It begins with two blanks and "#". Encoded YAML
// never contains such a line.
func (p *Printer) Note(text string) {
	p.Text("  ", Paint(p.Paint.Comment, "# "+text))
}
