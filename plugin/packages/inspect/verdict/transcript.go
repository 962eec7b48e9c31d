package verdict

import (
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report/hooklog"
)

// lineDelay is how long a log line waits for a verdict that may repeat it.
const lineDelay = 2 * time.Second

// Transcript decides what "packages dev" prints off a terminal. The zero value is ready to use.
type Transcript struct {
	pending []pendingLine
	printed outcome
	// troubles are the printed ones of the last save that had any.
	troubles []troubleID
}

// troubleID identifies the trouble of a workload. It leaves out the text, which changes with each restart.
// All troubles that may end by themselves count as one.
type troubleID struct {
	save           int
	workload, next string
	hasLog         bool
}

type pendingLine struct {
	report.LogLine
	due time.Time
}

// outcome identifies a verdict. It leaves out the cause, whose text may differ in each retry.
type outcome struct {
	save       int
	failedStep string
	failedHook string
}

func identify(save report.Save) outcome {
	o := outcome{save: save.Number, failedStep: save.Step}
	if h := save.FindFailedHook(); h != nil && !h.MayFail {
		o.failedHook = h.Hook
	}
	return o
}

// Update takes the state of the last save and the new log lines. It returns the lines to print,
// and the save if it has news to print after them.
func (t *Transcript) Update(save report.Save, lines []report.LogLine, now time.Time) ([]report.LogLine, *report.Save) {
	isNew := !save.IsOpen() && identify(save) != t.printed
	hasFailed := t.printed.save == save.Number && t.printed.failedStep != ""
	hasNewTrouble := t.noteTrouble(save) && (!hasFailed || save.Trouble.IsFailure)
	if hasFailed && !isNew && !hasNewTrouble {
		return nil, nil // the lines are about retries
	}
	t.add(lines, now.Add(lineDelay))
	if isNew {
		t.printed = identify(save)
	}
	if !isNew && !hasNewTrouble {
		return t.take(now), nil
	}
	all := t.take(now.Add(lineDelay))
	return slices.DeleteFunc(all, func(l report.LogLine) bool { return repeatsCause(l, save.SaveResult) }), &save
}

// noteTrouble reports whether a save has a trouble that it didn't have before.
func (t *Transcript) noteTrouble(save report.Save) (isNew bool) {
	if save.Trouble == nil {
		return false
	}
	id := troubleID{save: save.Number, hasLog: save.Trouble.HasLog}
	if save.Trouble.IsFailure {
		id.workload = save.Trouble.Workload
		id.next = save.Next
	}
	if slices.Contains(t.troubles, id) {
		return false
	}
	t.troubles = slices.DeleteFunc(t.troubles, func(old troubleID) bool { return old.save != save.Number })
	t.troubles = append(t.troubles, id)
	return true
}

// Flush returns the lines that still wait.
func (t *Transcript) Flush(now time.Time) []report.LogLine { return t.take(now.Add(lineDelay)) }

func (t *Transcript) add(lines []report.LogLine, due time.Time) {
	for _, l := range lines {
		if !l.IsFromHook() {
			t.pending = append(t.pending, pendingLine{l, due})
			continue
		}
		for text := range strings.SplitSeq(hooklog.Format(l.Message), "\n") {
			l.Message = text
			t.pending = append(t.pending, pendingLine{l, due})
		}
	}
}

func (t *Transcript) take(until time.Time) []report.LogLine {
	var lines []report.LogLine
	for len(t.pending) > 0 && !t.pending[0].due.After(until) {
		lines = append(lines, t.pending[0].LogLine)
		t.pending = t.pending[1:]
	}
	return lines
}

func repeatsCause(l report.LogLine, v report.SaveResult) bool {
	if v.Cause == "" {
		return false
	}
	if l.Level == slog.LevelError.String() {
		return true
	}
	h := v.FindFailedHook()
	return h != nil && !h.MayFail && strings.Contains(l.Message, h.Cause.Message)
}
