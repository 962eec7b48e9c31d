package record

import (
	"cmp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/review"
)

// driftMissing is the facts.DriftedObject.Status of a deleted object.
const driftMissing = "live-missing"

// Review prints the drift in the changes view. context is the name of the kubeconfig context.
func (d *StateDrift) Review(context string, o printers.Options) error {
	out := review.Drift{Context: context, Added: d.Added}
	for _, m := range d.Manifests {
		shown := review.DriftedManifest{Name: formatTitle(m.Manifest, m.Environment), Notes: m.Notes}
		for _, object := range m.Objects {
			r := review.DriftedObject{Object: object.Planned}
			r.Kind = object.Kind
			r.Namespace = object.Namespace
			r.Name = object.Name
			r.Missing = object.Status == driftMissing
			r.APIVersion = object.Group + "/" + object.Version
			if !object.Drifts() {
				r.Unknown = cmp.Or(object.Reason, object.Status)
			}
			shown.Objects = append(shown.Objects, r)
		}
		out.Manifests = append(out.Manifests, shown)
		out.Incomplete = out.Incomplete || m.Failed
	}
	return review.PrintDrift(out, o)
}

// review prints the records for a terminal.
func (l *StateList) review(o printers.Options) error {
	for _, m := range l.Manifests {
		for _, e := range m.Entries {
			o.Names = o.Names.With(e.Ref())
		}
	}
	p := newPrinter(o)
	for _, m := range l.Manifests {
		p.Manifest(formatTitle(m.Manifest, m.Environment))
		table := &printers.Table{Header: []string{"  OBJECT", "HASH"}}
		for _, e := range m.Entries {
			table.Add(printers.Cell{Text: "  " + p.entryName(e)}, printers.Cell{Text: e.hash()})
		}
		if len(m.Entries) == 0 {
			p.Line("  No recorded objects")
		} else {
			p.Table(table)
		}
		p.lastRun(m.LastRun)
		if m.LastRun == nil && m.LastSyncedAt != "" {
			p.Text("  Last synced: ", printers.CleanCell(joinTexts(", ", m.LastSyncedAt, withPrefix("commit ", formatCommit(m.GitCommitHash, false, "")))))
		}
		if m.Orphan {
			p.stateNotes([]string{"no file names this manifest"})
		}
		p.stateNotes(m.Notes)
	}
	return p.Flush()
}

func (p *printer) entryName(e StateEntry) string {
	if e.RawKey != "" {
		return printers.CleanCell(e.RawKey)
	}
	return p.Options.Names.Object(e.Ref())
}

// changeMarks has the marks for StateChange.Status.
var changeMarks = map[string]printers.Mark{
	"added": printers.MarkCreate, "modified": printers.MarkUpdate, "removed": printers.MarkDelete, "unknown": printers.MarkUnknown,
}

func (c StateChange) mark() printers.Mark { return cmp.Or(changeMarks[c.Status], printers.MarkSame) }

// review prints the changes for a terminal.
func (d *StateDiff) review(o printers.Options) error {
	counts := map[string]int{}
	for _, m := range d.Manifests {
		for _, c := range m.Changes {
			o.Names = o.Names.With(c.Ref())
			counts[c.Status]++
		}
	}
	p := newPrinter(o)
	for _, m := range d.Manifests {
		if len(m.Changes)+len(m.Notes) == 0 {
			continue
		}
		var rows []printers.ObjectRow
		for _, c := range m.Changes {
			rows = append(rows, printers.ObjectRow{
				Mark:  c.mark(),
				Name:  o.Names.Object(c.Ref()),
				Facts: printers.CleanCell(c.Status),
			})
		}
		p.Manifest(m.Manifest)
		p.Objects(rows)
		p.stateNotes(m.Notes)
	}
	var parts []string
	for _, status := range []string{"added", "modified", "removed", "always-sync", "unknown"} {
		if counts[status] > 0 {
			parts = append(parts, printers.Paint(p.Paint.ForMark(StateChange{Status: status}.mark()), wording.Count(counts[status], "object")+" "+status))
		}
	}
	p.Part()
	p.Text(cmp.Or(strings.Join(parts, ", "), "No changes detected"), ".")
	return p.Flush()
}
