package record

import (
	"cmp"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

// Watch is the live screen of a status. It has the keys of a run's table: a cursor moves among the objects
// with a problem, and Enter shows the events and the log of one. It is safe for concurrent use.
type Watch struct {
	mu   sync.Mutex
	view Overview
}

// Show replaces the status, and keeps the cursor.
func (w *Watch) Show(v Overview) {
	w.mu.Lock()
	defer w.mu.Unlock()
	v.cursor = w.view.cursor
	w.view = v
}

// Lines returns at most rows lines.
func (w *Watch) Lines(o printers.Options, rows int, hasKeys bool) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	v := w.view
	problems, at := v.findCursor()
	switch {
	case !hasKeys:
		return v.screen(o, rows, "Ctrl-C quits.")
	case len(problems) == 0:
		v.cursor = facts.Resource{}
		return v.screen(o, rows, "q quits.")
	default:
		v.cursor = problems[at].Resource
		return v.screen(o, rows, progress.KeysHint+". q quits.")
	}
}

// Press handles a key. It returns the text to print above the screen, or "".
func (w *Watch) Press(key progress.Key, o printers.Options) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	problems, at := w.view.findCursor()
	if len(problems) == 0 {
		return ""
	}
	selected := problems[key.Move(at, len(problems))]
	w.view.cursor = selected.Resource
	if key != progress.KeyEnter {
		return ""
	}
	p := w.view.newPrinter(o)
	return progress.FormatDetails(p.objectRow(selected, false), selected.Inspection, p.Paint, o.TerminalColumns())
}

// findCursor returns the objects with a problem in the order of the screen, and the position of the selected one.
func (v Overview) findCursor() (problems []facts.ObjectStatus, at int) {
	for _, m := range v.Manifests {
		for _, o := range m.Objects {
			if judgeUrgency(o) <= urgencyWarned {
				problems = append(problems, o)
			}
		}
	}
	slices.SortStableFunc(problems, func(a, b facts.ObjectStatus) int {
		return cmp.Compare(judgeUrgency(a), judgeUrgency(b))
	})
	return problems, max(0, slices.IndexFunc(problems, func(o facts.ObjectStatus) bool {
		return o.Resource == v.cursor
	}))
}
