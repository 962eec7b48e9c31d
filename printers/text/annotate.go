package text

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// annotate adds comments about differences to the lines that show them. It returns the
// remaining comments as notes. These are for differences whose line is unchanged,
// hidden or can't be found.
func annotate(
	rs []printers.Row, before, after printers.Encoded, differences []plan.Difference, o printers.Options,
) []string {
	var notes []string
	var index *lineIndex
	for _, d := range differences {
		comment := o.Comment(d)
		if comment == "" {
			continue
		}
		if index == nil {
			index = newLineIndex(rs, before, after)
		}
		r := index.row(d)
		if r != nil {
			r.AddComment(comment)
			continue
		}
		notes = append(notes, printers.Clean(d.Path)+": "+comment)
	}
	return notes
}

// lineIndex finds the row for a field path.
type lineIndex struct {
	before, after  *locator
	removed, added map[int]*printers.Row
}

func newLineIndex(rs []printers.Row, before, after printers.Encoded) *lineIndex {
	x := &lineIndex{
		before:  &locator{body: before},
		after:   &locator{body: after},
		removed: map[int]*printers.Row{},
		added:   map[int]*printers.Row{},
	}
	for i := range rs {
		switch rs[i].Kind {
		case printers.RowRemoved:
			x.removed[rs[i].Left] = &rs[i]
		case printers.RowAdded:
			x.added[rs[i].Right] = &rs[i]
		}
	}
	return x
}

// row returns the changed row for a difference. It prefers the row with the live value,
// except for differences that the server will cause. If only one version has the path,
// it uses that version, because a similar element in the other one could match by
// mistake.
func (x *lineIndex) row(d plan.Difference) *printers.Row {
	old := func() *printers.Row { return firstIn(x.before, d.At, x.removed) }
	next := func() *printers.Row { return firstIn(x.after, d.At, x.added) }
	if d.Verdict == plan.VerdictServer || !d.HasLive {
		old, next = next, old
	}
	r := old()
	if r != nil {
		return r
	}
	return next()
}

func firstIn(l *locator, path fieldpath.Path, changed map[int]*printers.Row) *printers.Row {
	at, ok := l.find(path)
	if !ok {
		return nil
	}
	for i := at.from; i < at.to; i++ {
		r := changed[i]
		if r != nil {
			return r
		}
	}
	return nil
}
