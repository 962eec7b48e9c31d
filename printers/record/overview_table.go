package record

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// counts sums up objects. fields and warnings count those, and the others count objects.
type counts struct{ ready, failed, missing, deleted, drifted, fields, warnings, unchecked int }

func (c *counts) add(objects []facts.ObjectStatus) {
	count := func(n *int, is bool) {
		if is {
			*n++
		}
	}
	for _, o := range objects {
		count(&c.ready, o.Status == statusReady)
		count(&c.failed, o.Status == statusNotReady && o.Failed)
		count(&c.missing, o.Status == statusMissing)
		count(&c.deleted, o.Drift.IsDeleted)
		count(&c.drifted, o.Drift.Planned != nil)
		count(&c.unchecked, o.Status == statusError || o.Drift.Unknown != "")
		c.warnings += len(o.Warnings)
		c.fields += o.Drift.CountFields()
	}
}

// newTable returns a row for each manifest. The table fits the terminal.
func (v Overview) newTable(p *printer, manifests []facts.ManifestStatus) *printers.Table {
	t := &printers.Table{Header: []string{"MANIFEST", "READY", "DRIFT", "REVISION", "APPLIED", "COMMIT"}}
	for _, m := range manifests {
		var c counts
		c.add(m.Objects)
		c.fields += len(m.Added)
		t.Add(append([]printers.Cell{{Text: formatManifest(m)}, p.readyCell(m, c), p.driftCell(m, c)}, p.runCells(m)...)...)
	}
	fitTable(t, p.Options.TerminalColumns())
	t.Header[0] = strings.ToUpper(p.Options.NameUnit())
	return t
}

func (p *printer) readyCell(m facts.ManifestStatus, c counts) printers.Cell {
	cell := printers.Cell{Text: fmt.Sprintf("%d/%d", c.ready, len(m.Objects))}
	switch {
	case c.failed+c.missing > 0:
		cell.Color = p.Paint.Bad
	case c.ready < len(m.Objects):
		cell.Color = p.Paint.Warn
	}
	return cell
}

// driftCell is only empty if all objects were compared and none has drifted.
func (p *printer) driftCell(m facts.ManifestStatus, c counts) printers.Cell {
	var found []string
	if c.fields > 0 {
		found = append(found, wording.Count(c.fields, "field"))
	}
	if c.deleted > 0 {
		found = append(found, fmt.Sprintf("%d missing", c.deleted))
	}
	mark := printers.MarkDrift
	if found == nil {
		mark = printers.MarkUnknown
	}
	switch {
	case m.DriftUnknown != "" && found != nil:
		found = append(found, "incomplete")
	case m.DriftUnknown != "", c.unchecked == len(m.Objects) && c.unchecked > 0:
		found = append(found, "not checked")
	case c.unchecked > 0:
		found = append(found, fmt.Sprintf("%d not checked", c.unchecked))
	}
	if found == nil {
		return printers.Cell{}
	}
	return printers.Cell{Text: joinTexts(", ", found...), Color: p.Paint.ForMark(mark)}
}

// runCells returns the revision, the time and user, and the commit of the last run.
func (p *printer) runCells(m facts.ManifestStatus) []printers.Cell {
	r := m.LastRun
	if r == nil {
		if len(m.Objects) == 0 {
			return []printers.Cell{{}, {Text: "not applied", Color: p.Paint.Warn}, {}}
		}
		return []printers.Cell{{}, {Text: "unknown"}, {}}
	}
	var number, result string
	if r.Revision > 0 {
		number = strconv.Itoa(r.Revision)
	}
	if r.Result != history.Done {
		result = printers.CleanCell(string(r.Result))
	}
	if m.Helm != nil {
		result = printers.CleanCell(m.Helm.Status)
	}
	return []printers.Cell{
		{Text: joinTexts(" ", number, result), Color: p.resultColor(r.Result)},
		{Text: joinTexts(" by ", formatAge(r.Time, p.Options.Now), r.User)},
		{Text: formatLiveCommit(r, "+")},
	}
}

// minCutWidth is the least that remains of a name.
const minCutWidth = 8

// fitTable removes facts until the table fits, the least important first. It only cuts names if that isn't enough.
func fitTable(t *printers.Table, columns int) {
	steps := []struct {
		title string
		// shorten is nil for a column that is removed.
		shorten func(text string, room int) string
	}{
		{"COMMIT", nil},
		{"APPLIED", dropLongUser},
		{"APPLIED", nil},
		{"REVISION", nil},
		{"MANIFEST", printers.MiddleCut},
		{"DRIFT", printers.MiddleCut},
	}
	for _, step := range steps {
		widths := measureColumns(t)
		excess := -printers.Gap - columns
		for _, width := range widths {
			excess += width + printers.Gap
		}
		if excess <= 0 {
			return
		}
		i := slices.Index(t.Header, step.title)
		if step.shorten != nil {
			for _, row := range t.Rows {
				row[i].Text = step.shorten(row[i].Text, max(widths[i]-excess, minCutWidth))
			}
			continue
		}
		t.Header = slices.Delete(t.Header, i, i+1)
		for n, row := range t.Rows {
			t.Rows[n] = slices.Delete(row, i, i+1)
		}
	}
}

// dropLongUser shortens "5m ago by USER". A service account first loses the prefix that all of them have.
func dropLongUser(text string, room int) string {
	text = strings.Replace(text, "system:serviceaccount:", "", 1)
	if ansi.StringWidth(text) <= room {
		return text
	}
	age, _, _ := strings.Cut(text, " by ")
	return age
}

func measureColumns(t *printers.Table) []int {
	widths := make([]int, len(t.Header))
	for i, title := range t.Header {
		widths[i] = len(title)
		for _, row := range t.Rows {
			widths[i] = max(widths[i], ansi.StringWidth(row[i].Text))
		}
	}
	return widths
}
