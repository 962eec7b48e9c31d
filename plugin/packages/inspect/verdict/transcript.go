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
	// troubledSave and loggedSave are the last saves for which the trouble and the log of a Pod were printed.
	troubledSave, loggedSave int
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
	if hasFailed && !isNew {
		return nil, nil // the lines are about retries
	}
	t.add(lines, now.Add(lineDelay))
	save = t.omitPrintedTrouble(save)
	if isNew {
		t.printed = identify(save)
	}
	hasTrouble := save.Trouble != "" || len(save.Log) > 0
	if !isNew && !hasTrouble {
		return t.take(now), nil
	}
	all := t.take(now.Add(lineDelay))
	return slices.DeleteFunc(all, func(l report.LogLine) bool { return repeatsCause(l, save.SaveResult) }), &save
}

func (t *Transcript) omitPrintedTrouble(save report.Save) report.Save {
	if t.troubledSave == save.Number {
		save.Trouble = ""
	} else if save.Trouble != "" {
		t.troubledSave = save.Number
	}
	if t.loggedSave == save.Number {
		save.Log = nil
	} else if len(save.Log) > 0 {
		t.loggedSave = save.Number
	}
	return save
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
