package packages

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Snapshots prints the objects that the bindings of hooks have selected.
func Snapshots(all report.Snapshots, o printers.Options) error {
	p := newPrinter(o)
	for _, hook := range slices.Sorted(maps.Keys(all)) {
		p.Part()
		p.Line(printers.Paint(p.Paint.Header, "Hook "+printers.CleanCell(hook)))
		if len(all[hook]) == 0 {
			p.Line("  no binding has a snapshot")
		}
		for _, name := range slices.Sorted(maps.Keys(all[hook])) {
			if err := p.snapshot(name, all[hook][name]); err != nil {
				return fmt.Errorf("print the snapshot of %s, binding %s: %w", hook, name, err)
			}
		}
	}
	if len(all) == 0 {
		p.Line("No hooks.")
	}
	return p.Flush()
}

func (p *printer) snapshot(name string, s report.Snapshot) error {
	fresh := s.Operations.SinceLastExecution
	p.Text(fmt.Sprintf("  %s: %d object(s); since the last run %d added, %d modified, %d deleted",
		printers.CleanCell(name), len(s.Snapshot), fresh.Added, fresh.Modified, fresh.Deleted))
	if s.Selection != "" {
		p.Text("    selects ", printers.CleanCell(s.Selection))
	}
	if s.Filter != "" {
		p.Text("    jqFilter: ", printers.CleanParagraph(strings.TrimSpace(s.Filter), "      "))
	}
	if s.Excluded != nil {
		p.printExcluded(*s.Excluded)
	}
	if s.Error != "" {
		p.Text("    ", printers.Paint(p.Paint.Bad, "error: "), printers.CleanParagraph(s.Error, "      "))
	}
	nullResults := s.NullResults
	for i, e := range s.Snapshot {
		if e.FilterResult == nil && len(nullResults) > 0 {
			title := fmt.Sprintf("[%d] %s: ", i, printers.CleanCell(nullResults[0]))
			p.Text("    ", title, printers.Paint(p.Paint.Warn, "the filter returns null"))
			nullResults = nullResults[1:]
			continue
		}
		if err := p.snapshotEntry(i, e); err != nil {
			return err
		}
	}
	return nil
}

func (p *printer) printExcluded(excluded report.Excluded) {
	for _, o := range excluded.Objects {
		p.Text("    ", printers.CleanCell(o.Object+" doesn't match "+strings.Join(o.Selectors, " and ")))
	}
	switch {
	case excluded.Error != "":
		p.Text("    other objects were not checked: ", printers.CleanCell(excluded.Error))
	case excluded.IsPartial:
		p.Text("    further objects aren't shown")
	case len(excluded.Objects) == 0:
		p.Text("    no object of this kind exists there")
	}
}

// snapshotEntry prints the name of an object and the result of the filter.
func (p *printer) snapshotEntry(index int, e report.SnapshotEntry) error {
	title := fmt.Sprintf("    [%d]", index)
	if e.Object != nil {
		title = p.Options.Fit(title+" "+printers.CleanCell(object.RefOf(e.Object).Brief()), printers.Gap)
	}
	switch result := e.FilterResult.(type) {
	case nil:
		p.Line(title)
	case map[string]any:
		text, err := yamlio.Encode(result)
		if err != nil {
			return err
		}
		p.Line(title)
		for line := range strings.SplitSeq(strings.TrimSuffix(string(text), "\n"), "\n") {
			p.Line("        ", printers.CleanCell(line))
		}
	default:
		text, err := object.EncodeJSON(result)
		if err != nil {
			return err
		}
		p.Line(title, " ", printers.CleanCell(string(text)))
	}
	return nil
}
