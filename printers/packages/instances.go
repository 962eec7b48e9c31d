package packages

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Instances prints the applications of a controller as a table.
func Instances(all *report.Instances, o printers.Options) error {
	p := newPrinter(o)
	t := &printers.Table{Header: []string{"KIND", "NAME", "VERSION", "RUNNING", "ISSUES"}}
	for _, name := range slices.Sorted(maps.Keys(all.Apps)) {
		i := all.Apps[name]
		wrong := printers.Cell{Text: strings.Join(issues(i), ", ")}
		if wrong.Text != "" {
			wrong.Color = p.Paint.Bad
		}
		t.Add(printers.Cell{Text: "Application"}, printers.Cell{Text: name}, printers.Cell{Text: i.Definition.Version},
			printers.Cell{Text: strconv.FormatBool(i.Running)}, wrong)
	}
	if len(t.Rows) == 0 {
		p.Line("No applications.")
		return p.Flush()
	}
	p.Table(t)
	return p.Flush()
}

// issues returns the abnormal conditions of an application.
func issues(i report.Instance) []string {
	var all []string
	for _, c := range i.Status.Conditions {
		if isIssue(c) {
			all = append(all, conditionText(c))
		}
	}
	return all
}

// isIssue reports whether a condition is abnormal. MaintenanceMode and Pending are
// abnormal if they are True, and all others if they aren't True.
func isIssue(c report.Condition) bool {
	if c.Type == "MaintenanceMode" || c.Type == "Pending" {
		return c.Status == "True"
	}
	return c.Status != "True"
}

func conditionText(c report.Condition) string {
	text := c.Type + "=" + c.Status
	if c.Reason != "" && c.Reason != c.Type {
		text += " (" + c.Reason + ")"
	}
	return text
}

// Instance prints the controller's information about one application.
func Instance(i *report.Instance, o printers.Options) error {
	p := newPrinter(o)
	p.Line(p.applicationName(i.Namespace + "." + i.Name))
	p.field("package", fmt.Sprintf("%s %s", i.Definition.Name, i.Definition.Version))
	p.field("running", strconv.FormatBool(i.Running))
	p.field("path", i.Path)
	p.field("repository", strings.TrimSpace(i.Repository.Name+" "+i.Repository.Repository))
	for _, u := range i.Status.URLs {
		p.field("url", strings.TrimSpace(u.URL+"  "+u.Description))
	}
	p.packageNotes(nil, i.Warnings)
	p.conditionTable(i.Status.Conditions, "")
	p.list("hooks", i.Hooks)
	p.list("images", pairLines(i.Digests))
	if o.Terminal {
		p.printBriefState(i)
		return p.Flush()
	}
	for _, part := range []struct {
		title string
		value any
	}{
		{"settings", i.Status.Settings},
		{"values", i.Values},
		{"tracking", i.Status.Tracking},
	} {
		if err := p.yamlPart(part.title, part.value); err != nil {
			return fmt.Errorf("print %s: %w", part.title, err)
		}
	}
	p.list("origins of values", pairLines(i.Origins))
	return p.Flush()
}

// maxTerminalValues keeps the dump of a package with many values within two screens.
const maxTerminalValues = 20

// printBriefState prints each value with its origin, and only the counts of the last apply.
func (p *printer) printBriefState(i *report.Instance) {
	values := report.ValuesOf(i).Items
	isDefault := func(v report.Value) bool { return v.From == "default" }
	shown := values
	if len(values) > maxTerminalValues {
		shown = slice.Reject(values, isDefault)
		shown = shown[:min(len(shown), maxTerminalValues)]
	}
	t := &printers.Table{Header: []string{"PATH", "FROM", "VALUE"}}
	for _, v := range shown {
		t.Add(
			printers.Cell{Text: v.Path},
			printers.Cell{Text: v.From},
			printers.Cell{Text: shortenValue(v.Value)},
		)
	}
	p.below("values", t)
	p.Part()
	if len(shown) < len(values) {
		p.Text(fmt.Sprintf("%d of %d values are shown.", len(shown), len(values)))
	}
	progress, err := i.Status.DecodeTracking()
	if err == nil && progress != nil { // Deckhouse may have another format
		p.Text(fmt.Sprintf("Last apply: %d of %d operations done.",
			progress.Completed, progress.Completed+progress.Remaining))
	}
	p.Text("-o yaml shows everything.")
}

func shortenValue(value any) string {
	const maxRunes = 60
	text := []rune(report.ValueText(value))
	if len(text) > maxRunes {
		return string(text[:maxRunes]) + "…"
	}
	return string(text)
}

func pairLines(pairs map[string]string) []string {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(pairs)) {
		lines = append(lines, name+": "+pairs[name])
	}
	return lines
}

func (p *printer) field(name, value string) {
	p.paragraph(name, printers.CleanCell(value))
}

// paragraph prints a field whose value may have several lines.
func (p *printer) paragraph(name, value string) {
	if value != "" {
		p.Labelled(fmt.Sprintf("  %-13s", name+":"), value)
	}
}

func (p *printer) list(title string, lines []string) {
	if len(lines) == 0 {
		return
	}
	p.Part()
	p.Line(printers.Paint(p.Paint.Header, title))
	for _, line := range lines {
		p.Line("  ", printers.CleanCell(line))
	}
}

// yamlPart prints a mapping below a title. It prints nothing for an empty value.
func (p *printer) yamlPart(title string, value any) error {
	body, ok := value.(map[string]any)
	if !ok || len(body) == 0 {
		return nil
	}
	text, err := yamlio.Encode(body)
	if err != nil {
		return err
	}
	p.list(title, strings.Split(strings.TrimSuffix(string(text), "\n"), "\n"))
	return nil
}
