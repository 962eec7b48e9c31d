package packages

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// objectName spells an object of an application, which reports name as KIND NAME or KIND/NAME. All
// these objects are in the namespace of the application.
func (p *printer) objectName(namespace, text string) string {
	i := strings.IndexAny(text, " /")
	if !p.Options.Terminal || i < 0 {
		return printers.CleanCell(text)
	}
	return p.Options.Names.Object(object.Ref{Kind: text[:i], Namespace: namespace, Name: text[i+1:]})
}

// applicationName returns the heading for an application, whose instance is NAMESPACE.NAME.
func (p *printer) applicationName(instance string) string {
	text := printers.CleanCell(instance)
	namespace, name, found := strings.Cut(instance, ".")
	if found && p.Options.Terminal {
		text = p.objectName(namespace, "Application "+name)
	}
	return printers.Paint(p.Paint.Header, text)
}

// statusMarks has the marks for the statuses of an operation that has started.
var statusMarks = map[string]printers.Mark{
	"Completed":   printers.MarkDone,
	"Failed":      printers.MarkProblem,
	"Progressing": printers.MarkWaiting,
}

// operationStatus is a mark on a terminal, and a padded word elsewhere.
func (p *printer) operationStatus(status string) string {
	mark := cmp.Or(statusMarks[status], printers.MarkPending)
	if p.Options.Terminal {
		return p.Paint.Mark(mark)
	}
	word := fmt.Sprintf("%-11s", printers.CleanCell(status))
	if mark == printers.MarkPending {
		return word
	}
	return printers.Paint(p.Paint.ForMark(mark), word)
}
