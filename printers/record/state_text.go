package record

import (
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/fatih/color"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Print prints records. Off a terminal, it has the original tool's layout.
func (l *StateList) Print(o printers.Options) error {
	if o.Terminal {
		return l.review(o)
	}
	p := newPrinter(o)
	for _, m := range l.Manifests {
		p.manifest(m.Manifest, m.Environment, m.Orphan)
		if len(m.Entries) == 0 {
			p.Line("  No state found")
		} else {
			p.entries(m)
		}
		p.lastRun(m.LastRun)
		p.stateNotes(m.Notes)
		p.Line()
	}
	return p.Flush()
}

func (p *printer) entries(m StateManifest) {
	if m.LastSyncedAt != "" {
		p.Line("  Last synced: ", printers.CleanCell(m.LastSyncedAt))
	}
	if m.GitCommitHash != "" {
		p.Line("  Git commit: ", printers.CleanCell(m.GitCommitHash))
	}
	width := resourceWidth(m.Entries, StateEntry.label)
	p.Line(fmt.Sprintf("  %-*s %s", width, "RESOURCE", "HASH"))
	for _, e := range m.Entries {
		p.Line(fmt.Sprintf("  %-*s %s", width, printers.CleanCell(e.label()), printers.CleanCell(e.hash())))
	}
}

// resourceColumn is the minimum width of the column RESOURCE. It is the original tool's
// width.
const resourceColumn = 60

func resourceWidth[T any](rows []T, label func(T) string) int {
	width := resourceColumn
	for _, row := range rows {
		width = max(width, utf8.RuneCountInString(printers.CleanCell(label(row))))
	}
	return width
}

func (e StateEntry) label() string {
	if e.RawKey != "" {
		return e.RawKey
	}
	return e.String()
}

func (e StateEntry) hash() string {
	switch {
	case e.ContentHash != "":
		return shortHash(e.ContentHash)
	case e.RawKey != "":
		return "(the key can't be read)"
	}
	return notApplied
}

// shortHash shortens a hash for a table.
func shortHash(hash string) string { return fmt.Sprintf("%.12s", hash) }

// notApplied is printed instead of a missing hash.
const notApplied = "(not applied yet)"

// Print prints the changes. Off a terminal, it has the original tool's layout.
func (d *StateDiff) Print(o printers.Options) error {
	if o.Terminal {
		return d.review(o)
	}
	p := newPrinter(o)
	for _, m := range d.Manifests {
		if len(m.Changes) == 0 && len(m.Notes) == 0 {
			continue
		}
		p.manifest(m.Manifest, "", m.Orphan)
		width := resourceWidth(m.Changes, func(c StateChange) string { return c.Resource.String() })
		p.statusHeader(len(m.Changes), width)
		for _, c := range m.Changes {
			p.statusRow(p.Paint.ForMark(c.mark()), c.Status, c.Resource, c.hash(), width)
		}
		p.stateNotes(m.Notes)
		p.Line()
	}
	if d.empty() {
		p.Line("No changes detected.")
	}
	return p.Flush()
}

// hash returns the hash of the built object. If the files no longer contain the object,
// it returns the recorded hash.
func (c StateChange) hash() string {
	if c.ContentHash == "" && c.Was != "" {
		return "(was: " + shortHash(c.Was) + ")"
	}
	return shortHash(c.ContentHash)
}

func (d *StateDiff) empty() bool {
	return !slices.ContainsFunc(d.Manifests, func(m StateDiffManifest) bool { return len(m.Changes) > 0 })
}

// Print prints the drift in the original tool's layout. Below each object, it lists the
// drifted fields with their authors.
func (d *StateDrift) Print(o printers.Options) error {
	p := newPrinter(o)
	for _, m := range d.Manifests {
		if len(m.Objects) == 0 && len(m.Notes) == 0 {
			continue
		}
		p.manifest(m.Manifest, m.Environment, m.Orphan)
		width := resourceWidth(m.Objects, func(d facts.DriftedObject) string { return d.Resource.String() })
		p.statusHeader(len(m.Objects), width)
		for _, object := range m.Objects {
			p.printDrifted(object, width)
		}
		p.stateNotes(m.Notes)
		p.Line()
	}
	for _, line := range printers.AddedLines(d.Added, printers.RemoveAddedElsewhere) {
		p.Line(line)
	}
	if d.IsClean() {
		p.Line("No drift detected.")
	}
	return p.Flush()
}

// IsClean reports whether all objects were compared and none has drifted.
func (d *StateDrift) IsClean() bool {
	return len(d.Added) == 0 &&
		!slices.ContainsFunc(d.Manifests, func(m facts.ManifestDrift) bool { return m.Failed || len(m.Objects) > 0 })
}

func (p *printer) printDrifted(o facts.DriftedObject, width int) {
	hash := "(stored: " + shortHash(o.StoredHash) + ")"
	if o.StoredHash == "" {
		hash = notApplied
	}
	if o.LiveHash != "" {
		hash = shortHash(o.LiveHash) + " " + hash
	}
	c := p.Paint.Warn
	if o.Status == driftMissing {
		c = p.Paint.Removed
	}
	if !o.Drifts() {
		c = p.Paint.Bad
	}
	p.statusRow(c, o.Status, o.Resource, hash, width)
	if o.Reason != "" {
		p.Line("    ", printers.Paint(p.Paint.Comment, "# "+printers.CleanCell(o.Reason)))
	}
	for _, d := range o.Differences {
		text := fmt.Sprintf("    %s: stored %s, live %s", printers.Clean(d.Path),
			printers.OneLine(d.HasDesired, d.Desired), printers.OneLine(d.HasLive, d.Live))
		comment := p.Options.Comment(d)
		if comment != "" {
			text += "  " + printers.Paint(p.Paint.Comment, "# "+comment)
		}
		p.Line(text)
	}
}

func (p *printer) manifest(name, environment string, orphan bool) {
	if p.Options.IsOfHelm {
		p.Line("Release: ", printers.CleanCell(formatTitle(name, environment)))
		return
	}
	note := ""
	if orphan {
		note = "  (no file names this manifest)"
	}
	p.Line("Manifest: ", printers.CleanCell(name), note)
	if environment != "" {
		p.Line("  Environment: ", printers.CleanCell(environment))
	}
}

func (p *printer) statusHeader(rows, width int) {
	if rows > 0 {
		p.Line(fmt.Sprintf("  %-14s %-*s %s", "STATUS", width, "RESOURCE", "HASH"))
	}
}

func (p *printer) statusRow(c *color.Color, status string, r facts.Resource, hash string, width int) {
	p.Line("  ", printers.Paint(c, fmt.Sprintf("%-14s", printers.CleanCell(status))), " ",
		fmt.Sprintf("%-*s %s", width, printers.CleanCell(r.String()), printers.CleanCell(hash)))
}

func (p *printer) stateNotes(notes []string) {
	for _, note := range notes {
		p.Text("  note: ", printers.CleanParagraph(note, "    "))
	}
}
