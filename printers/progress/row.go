package progress

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// row is the state of one object on a terminal.
type row struct {
	ref object.Ref
	// last is the last event, apart from warnings.
	last      Event
	warnings  []string
	hasWaited bool
	// stuckWarning is only shown while the object is stuck, and stallWarning until its result.
	stuckWarning, stallWarning string
}

func (r *row) take(e Event) {
	switch {
	case e.Type == EventWarning && e.Stuck:
		r.stuckWarning = e.Reason
		r.last.Stuck = true
	case e.IsStall:
		r.stallWarning = e.Reason
	case e.Type == EventWarning:
		r.warnings = append(r.warnings, e.Reason)
	case !r.isProblem(): // the deletion of a failed hook must not hide its failure
		r.last = e
		r.hasWaited = r.hasWaited || e.Type == EventWaiting
	}
}

func (r *row) isBusy() bool {
	return r.last.Type == EventStarted || r.last.Type == EventWaiting || r.last.Type == EventRetrying
}

func (r *row) isProblem() bool { return r.last.Type == EventFailed || r.last.Type == EventRefused }

// isUndone reports whether the object has ended without its planned result.
func (r *row) isUndone() bool {
	return !r.isBusy() &&
		!slices.Contains([]string{"", EventApplied, EventReady, EventDeleted, EventUnchanged}, r.last.Type)
}

// hasRemarks reports whether there is more to say than the result.
func (r *row) hasRemarks() bool { return r.isUndone() || r.last.Reason != "" || len(r.warnings) > 0 }

func (r *row) isHidden() bool { return r.last.Type == EventUnchanged && !r.hasRemarks() }

// pastTense names the finished operations.
var pastTense = map[plan.Op]string{
	plan.OpCreate:  "created",
	plan.OpUpdate:  "updated",
	plan.OpAdopt:   "adopted",
	plan.OpReplace: "replaced",
}

// state returns the mark of a row and the words after its name.
func (m *liveModel) state(r *row) (printers.Mark, string) {
	e := r.last
	elapsed := seconds(e.Seconds)
	word := e.describeType()
	written, isWrite := pastTense[e.Op]
	switch {
	case r.isBusy():
		return printers.MarkWaiting, fmt.Sprintf("%s %s", word, m.age(e.Time.Add(-time.Duration(e.Seconds*float64(time.Second)))))
	case r.isProblem():
		return printers.MarkProblem, word
	case r.isUndone():
		return printers.MarkPending, word
	case isWrite && e.IsSuspended:
		return printers.MarkForOp(e.Op), written + ", " + word
	case isWrite && e.Type == EventReady && r.hasWaited && elapsed > 0:
		return printers.MarkForOp(e.Op), fmt.Sprintf("%s, ready after %s", written, elapsed)
	case isWrite && (e.Type == EventReady || e.Type == EventApplied):
		return printers.MarkForOp(e.Op), written
	case e.Type == EventDeleted:
		return printers.MarkDelete, word
	}
	return printers.MarkSame, word
}

// describe returns a row with all of its details.
func (m *liveModel) describe(r *row) printers.ObjectRow {
	lines := r.last.Summary
	if len(lines) == 0 {
		lines = append(strings.Split(r.last.describeReason(), "\n"), r.last.Details...)
	}
	lines = slices.Concat(lines, printers.DifferenceLines(r.last.Differences))
	if r.last.Stuck && r.isBusy() && r.stuckWarning != "" {
		lines = append(lines, r.stuckWarning)
	}
	if r.isBusy() && r.stallWarning != "" {
		lines = append(lines, r.stallWarning)
	}
	for _, w := range r.warnings {
		if w != r.last.Reason {
			lines = append(lines, "warning: "+w)
		}
	}
	for i, line := range cleanLines(lines) {
		lines[i] = m.names.Shorten(line)
	}
	mark, words := m.state(r)
	facts := printers.Paint(m.paint.ForMark(mark), printers.CleanCell(words))
	if lines[0] != "" {
		facts += ": " + lines[0]
	}
	return printers.ObjectRow{Mark: mark, Name: m.names.Object(r.ref), Facts: facts, Details: lines[1:]}
}

// cleanLines escapes texts. Tabs become blanks, since stack traces are indented with them.
func cleanLines(texts []string) []string {
	out := make([]string, len(texts))
	for i, text := range texts {
		out[i] = printers.CleanParagraph(strings.ReplaceAll(text, "\t", "  "), "")
	}
	return out
}
