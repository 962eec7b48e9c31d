package review

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Drift is the difference between records and the cluster.
type Drift struct {
	Context   string
	Manifests []DriftedManifest
	Added     []report.AddedField
	// Incomplete is set if objects that aren't listed may have drifted too.
	Incomplete bool
}

// DriftedManifest has the objects of one record that differ or couldn't be compared.
type DriftedManifest struct {
	Name    string
	Objects []DriftedObject
	Notes   []string
}

// DriftedObject is an object as a plan to restore it would show it.
type DriftedObject struct {
	report.Object
	// Unknown is the reason why the object has no verdict, or "".
	Unknown string
}

// PrintDrift prints drift in the layout of Review.
func PrintDrift(d Drift, options printers.Options) error {
	all := &report.Plan{Added: d.Added}
	for _, m := range d.Manifests {
		for _, object := range m.Objects {
			all.Objects = append(all.Objects, object.Object)
		}
	}
	p := printers.NewPrinter(options)
	o := newLayout(all, options)
	var groups []group
	for _, m := range d.Manifests {
		g := group{manifest: m.Name}
		for _, object := range m.Objects {
			g.entries = append(g.entries, o.driftEntry(object))
		}
		o.groupEach(g.entries)
		for _, note := range m.Notes {
			g.notes = append(g.notes, "note: "+printers.CleanCell(note))
		}
		if len(g.entries)+len(g.notes) > 0 {
			groups = append(groups, g)
		}
	}
	o.printGroups(p, groups, printers.GroupAdded(d.Added, printers.RemoveAddedElsewhere, o.Names))
	p.Part()
	printClosing(p, closeDrift(d), d.Context)
	return p.Flush()
}

func (o layout) driftEntry(r DriftedObject) *entry {
	e := &entry{title: o.newTitle(printers.MarkUpdate, r.Object)}
	switch {
	case r.Unknown != "":
		e.title = o.newTitle(printers.MarkUnknown, r.Object)
		e.facts = as(styleBad, "not checked")
		e.remark(styleNote, r.Unknown)
	case r.Missing:
		e.title = o.newTitle(printers.MarkDelete, r.Object)
		e.facts = as(styleOld, "deleted since the last apply")
	default:
		labels := newLabeler(r.Object)
		for _, c := range r.Changes() {
			e.items = append(e.items, o.driftItem(labels, c))
		}
		e.facts = as(styleDrift, wording.Count(len(e.items), "field")+" drifted")
		e.remark(styleBad, r.ReasonBesidesConflicts())
	}
	return e
}

// driftItem names both values. An arrow could mean the edit as well as its correction.
func (o layout) driftItem(labels labeler, change report.Change) item {
	it := o.describeChange(labels, change)
	c := it.change
	live, applied := formatValues(c)
	if !c.Before.OK {
		live = printers.NotSet
	}
	if !c.After.OK {
		applied = printers.NotSet
	}
	both := styled{{"applied: ", ""}, {applied, styleOld}, {", live: ", ""}, {live, styleNew}}
	switch {
	case live == hiddenValue && applied == hiddenValue:
	case both.width() <= o.TerminalColumns()-valueIndent && !isMultiline(c.Before) && !isMultiline(c.After):
		it.brief = both
	default:
		it.label = it.label.with(" (- applied, + live)")
		it.brief = nil
		it.asLines = true
		it.change.Before = c.After
		it.change.After = c.Before
	}
	return it
}

// closeDrift sums up the drift in one sentence.
func closeDrift(d Drift) styled {
	var drifted, missing, unknown int
	for _, m := range d.Manifests {
		for _, o := range m.Objects {
			switch {
			case o.Unknown != "":
				unknown++
			case o.Missing:
				missing++
			default:
				drifted++
			}
		}
	}
	var out styled
	add := func(n int, noun, words string, s style) {
		if n > 0 {
			out = append(out, piece{Text: ", "}, piece{fmt.Sprint(wording.Count(n, noun), " ", words), s})
		}
	}
	add(drifted, "object", "drifted", styleDrift)
	add(missing, "object", "missing", styleOld)
	add(len(d.Added), "field", "added by hand", styleDrift)
	add(unknown, "object", "not checked", styleBad)
	if d.Incomplete {
		out = append(out, piece{Text: ", "}, piece{"the comparison is incomplete", styleBad})
	}
	if out == nil {
		return unstyled("No drift detected.")
	}
	return slices.Concat(out[1:], unstyled("."))
}
