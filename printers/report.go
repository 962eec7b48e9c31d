package printers

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
)

// Report prints a plan as text. It prints one block for each change, the table of
// operations if Summary is set, and notes. It returns the first write error.
func Report(r *report.Plan, o Options) error {
	p := newPrinter(o)
	if err := p.changes(r); err != nil {
		return err
	}
	if o.Summary {
		p.summary(r)
	}
	p.notes(r)
	return p.flush()
}

// Summary prints the table of operations and the notes, without blocks.
func Summary(r *report.Plan, o Options) error {
	p := newPrinter(o)
	p.summary(r)
	p.notes(r)
	return p.flush()
}

// printer collects the output of one call. Only flush returns write errors.
type printer struct {
	o     Options
	paint palette
	out   *bufio.Writer
	// wrote is set if there is any output. The next part is then separated by an empty
	// line.
	wrote bool
}

func newPrinter(o Options) *printer {
	out := o.Out
	if out == nil {
		out = io.Discard
	}
	return &printer{o: o, paint: newPalette(o.Color), out: bufio.NewWriter(out)}
}

// flush writes the remaining output and returns the first write error.
func (p *printer) flush() error {
	if err := p.out.Flush(); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	return nil
}

func (p *printer) line(parts ...string) {
	for _, part := range parts {
		p.write(part)
	}
	p.write("\n")
	p.wrote = true
}

// part starts a new part of the output.
func (p *printer) part() {
	if p.wrote {
		p.write("\n")
	}
}

// write ignores errors. bufio.Writer keeps the first one, and flush returns it.
func (p *printer) write(text string) { _, _ = p.out.WriteString(text) }

// title formats the name of an object as in kapp: service/app (v1) namespace: default.
func title(kind, name, apiVersion, namespace string) string {
	scope := "cluster"
	if namespace != "" {
		scope = "namespace: " + cleanCell(namespace)
	}
	return named(kind, name, apiVersion) + " " + scope
}

// named returns the title without the namespace.
func named(kind, name, apiVersion string) string {
	return fmt.Sprintf("%s/%s (%s)", strings.ToLower(cleanCell(kind)), cleanCell(name), cleanCell(apiVersion))
}

func objectTitle(o report.Object) string {
	if o.ScopeUnknown {
		return named(o.Kind, o.Name, o.APIVersion)
	}
	return title(o.Kind, o.Name, o.APIVersion, o.Namespace)
}
