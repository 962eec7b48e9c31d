package printers

import (
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

// Comment returns the text for information that the coloured lines don't show. It is
// empty if the lines are sufficient.
func (o Options) Comment(d plan.Difference) string {
	switch d.Verdict {
	case plan.VerdictDrift:
		return "drift: " + driftAuthors(d)
	case plan.VerdictConflict:
		return "conflict with " + FormatOwners(d.Authors)
	case plan.VerdictServer:
		return "by the server"
	case plan.VerdictRelease:
		if len(d.Authors) == 0 {
			return "not in the files, but the server's default"
		}
		return "not in the files, but kept by " + FormatManagers(d.Authors)
	case plan.VerdictIneffective:
		return "the server undoes this value"
	case plan.VerdictImmutable:
		return "immutable"
	case plan.VerdictChange:
		return o.DescribeForeignAuthors(d)
	}
	return ""
}

// MissingNote describes the drift of a deleted object. The cluster doesn't know its author.
const MissingNote = "drift: deleted since the last apply"

func driftAuthors(d plan.Difference) string {
	if d.AuthorUnknown || len(d.Authors) == 0 {
		return DescribeUnknownAuthor(d)
	}
	return "changed by " + withLastWrite(d.Authors)
}

// DescribeUnknownAuthor describes drift without an author. The cluster never knows who deleted a field.
func DescribeUnknownAuthor(d plan.Difference) string {
	if d.HasDesired && !d.HasLive {
		return "field deleted, author unknown"
	}
	return "author unknown"
}

// DescribeForeignAuthors returns the other managers that wrote the value which a change
// overwrites. Without the last applied object, such a change can't be reported as
// drift.
func (o Options) DescribeForeignAuthors(d plan.Difference) string {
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

// FormatAuthor names a manager with the subresource that it wrote, as in "kubectl (scale)".
func FormatAuthor(a compare.Author) string {
	if a.Subresource == "" {
		return QuoteManager(a.Manager)
	}
	return QuoteManager(a.Manager) + " (" + CleanCell(a.Subresource) + ")"
}

// withLastWrite lists authors with the time of their last write. The change itself may be older.
func withLastWrite(authors []compare.Author) string {
	parts := make([]string, len(authors))
	for i, a := range authors {
		parts[i] = FormatAuthor(a)
		if a.Time != nil {
			parts[i] += ", last write " + a.Time.UTC().Format(time.RFC3339)
		}
	}
	return strings.Join(parts, "; ")
}

// FormatOwners lists managers with their operation, because the operation decides how
// ownership can be taken over.
func FormatOwners(authors []compare.Author) string {
	if len(authors) == 0 {
		return "another manager"
	}
	parts := make([]string, len(authors))
	for i, a := range authors {
		parts[i] = strconv.Quote(a.Manager)
		if a.Operation != "" {
			parts[i] += " (" + Clean(a.Operation) + ")"
		}
	}
	return strings.Join(parts, ", ")
}

// FormatManagers lists the names of managers.
func FormatManagers(authors []compare.Author) string {
	if len(authors) == 0 {
		return "another manager"
	}
	parts := make([]string, len(authors))
	for i, a := range authors {
		parts[i] = QuoteManager(a.Manager)
	}
	return strings.Join(parts, ", ")
}

// QuoteManager quotes a name that could be mistaken for a part of the sentence. Any user
// who may write an object can choose the names in managedFields.
func QuoteManager(name string) string {
	const plain = "-._/:@abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	if name != "" && strings.Trim(name, plain) == "" {
		return name
	}
	return strconv.Quote(name)
}

// RecreateNote explains how to recreate an object.
func RecreateNote(o report.Object) string {
	if o.AwaitsBinding {
		return "to resolve: run the command again when the PVC is bound, or restore the live value until then"
	}
	if o.IsOfHelm && o.NeedsRecreateAnnotation() {
		return "to resolve: restore the live value in the chart. Deleting the object before the upgrade may delete its data"
	}
	if o.IsOfHelm {
		return "to resolve: restore the live value in the chart, or delete the object before the upgrade"
	}
	if o.NeedsRecreateAnnotation() {
		return `to resolve: restore the live value in the files, or delete and recreate the object ` +
			`with the annotation ` + plan.RecreateAnnotation + `: "true" (no flag does this for a ` + o.Kind + `). That may delete its data`
	}
	if o.RunsOnce() {
		return `to resolve: restore the live value in the files, or run it again with the annotation ` + plan.RecreateAnnotation + `: "true"`
	}
	return "to resolve: restore the live value in the files, or delete and recreate the object with --recreate"
}
