package printers

import (
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// annotate adds comments about differences to the lines that show them. It returns the
// remaining comments as notes. These are for differences whose line is unchanged,
// hidden or can't be found.
func annotate(rs []row, before, after encoded, differences []plan.Difference, o Options) []string {
	var notes []string
	var index *lineIndex
	for _, d := range differences {
		comment := o.comment(d)
		if comment == "" {
			continue
		}
		if index == nil {
			index = newLineIndex(rs, before, after)
		}
		if r := index.row(d); r != nil {
			r.comment(comment)
			continue
		}
		notes = append(notes, clean(d.Path)+": "+comment)
	}
	return notes
}

func (r *row) comment(text string) {
	for _, c := range r.comments {
		if c == text {
			return
		}
	}
	r.comments = append(r.comments, text)
}

// lineIndex finds the row for a field path.
type lineIndex struct {
	before, after  *locator
	removed, added map[int]*row
}

func newLineIndex(rs []row, before, after encoded) *lineIndex {
	x := &lineIndex{
		before:  &locator{body: before},
		after:   &locator{body: after},
		removed: map[int]*row{},
		added:   map[int]*row{},
	}
	for i := range rs {
		switch rs[i].kind {
		case rowRemoved:
			x.removed[rs[i].left] = &rs[i]
		case rowAdded:
			x.added[rs[i].right] = &rs[i]
		}
	}
	return x
}

// row returns the changed row for a difference. It prefers the row with the live value,
// except for differences that the server will cause. If only one version has the path,
// it uses that version, because a similar element in the other one could match by
// mistake.
func (x *lineIndex) row(d plan.Difference) *row {
	old := func() *row { return firstIn(x.before, d.At, x.removed) }
	next := func() *row { return firstIn(x.after, d.At, x.added) }
	if d.Verdict == plan.VerdictServer || !d.HasLive {
		old, next = next, old
	}
	if r := old(); r != nil {
		return r
	}
	return next()
}

func firstIn(l *locator, path fieldpath.Path, changed map[int]*row) *row {
	at, ok := l.find(path)
	if !ok {
		return nil
	}
	for i := at.from; i < at.to; i++ {
		if r := changed[i]; r != nil {
			return r
		}
	}
	return nil
}

// comment returns the text for information that the coloured lines don't show. It is
// empty if the lines are sufficient.
func (o Options) comment(d plan.Difference) string {
	switch d.Verdict {
	case plan.VerdictDrift:
		return "drift: " + driftAuthors(d)
	case plan.VerdictConflict:
		return "conflict with " + owners(d.Authors)
	case plan.VerdictServer:
		return "by the server"
	case plan.VerdictRelease:
		return "not in the files, but kept by " + managers(d.Authors)
	case plan.VerdictIneffective:
		return "the server undoes this value"
	case plan.VerdictImmutable:
		return "immutable"
	case plan.VerdictChange:
		return o.foreignAuthors(d)
	}
	return ""
}

// missingNote describes the drift of a deleted object. The cluster doesn't know its author.
const missingNote = "drift: deleted since the last apply"

func driftAuthors(d plan.Difference) string {
	if d.AuthorUnknown || len(d.Authors) == 0 {
		return unknownAuthor(d)
	}
	return "changed by " + withLastWrite(d.Authors)
}

// unknownAuthor describes drift without an author. The cluster never knows who deleted a field.
func unknownAuthor(d plan.Difference) string {
	if d.HasDesired && !d.HasLive {
		return "field deleted, author unknown"
	}
	return "author unknown"
}

// foreignAuthors returns the other managers that wrote the value which a change
// overwrites. Without the last applied object, such a change can't be reported as
// drift.
func (o Options) foreignAuthors(d plan.Difference) string {
	var foreign []compare.Author
	for _, a := range d.Authors {
		if a.Manager != o.fieldManager() {
			foreign = append(foreign, a)
		}
	}
	if len(foreign) == 0 {
		return ""
	}
	return "live value set by " + withLastWrite(foreign)
}

// withLastWrite lists authors with the time of their last write. The change itself may be older.
func withLastWrite(authors []compare.Author) string {
	parts := make([]string, len(authors))
	for i, a := range authors {
		parts[i] = managerName(a.Manager)
		if a.Subresource != "" {
			parts[i] += " (" + clean(a.Subresource) + ")"
		}
		if a.Time != nil {
			parts[i] += ", last write " + a.Time.UTC().Format(time.RFC3339)
		}
	}
	return strings.Join(parts, "; ")
}

// owners lists managers with their operation, because the operation decides how
// ownership can be taken over.
func owners(authors []compare.Author) string {
	if len(authors) == 0 {
		return "another manager"
	}
	parts := make([]string, len(authors))
	for i, a := range authors {
		parts[i] = strconv.Quote(a.Manager)
		if a.Operation != "" {
			parts[i] += " (" + clean(a.Operation) + ")"
		}
	}
	return strings.Join(parts, ", ")
}

func managers(authors []compare.Author) string {
	if len(authors) == 0 {
		return "another manager"
	}
	parts := make([]string, len(authors))
	for i, a := range authors {
		parts[i] = managerName(a.Manager)
	}
	return strings.Join(parts, ", ")
}

// managerName quotes a name that could be mistaken for a part of the sentence. Any user
// who may write an object can choose the names in managedFields.
func managerName(name string) string {
	const plain = "-._/:@abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	if name != "" && strings.Trim(name, plain) == "" {
		return name
	}
	return strconv.Quote(name)
}
