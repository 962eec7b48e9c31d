package facts

import (
	"strconv"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// LastRun is the last run that wrote a record. The fields are those of a Revision.
type LastRun struct {
	// Revision is 0 if the run stored none.
	Revision    int            `json:"revision,omitempty"`
	Time        time.Time      `json:"time"`
	Result      history.Result `json:"result"`
	Operation   string         `json:"operation,omitempty"`
	User        string         `json:"user,omitempty"`
	Commit      string         `json:"commit,omitempty"`
	Uncommitted bool           `json:"uncommitted,omitempty"`
	// Next is the command that shows the changes of a run that didn't succeed.
	Next string `json:"-"`
}

// NewLastRun returns nil if the record names no run. newCommand returns a command for the record.
func NewLastRun(r history.Revision, newCommand func(verb string, arguments ...string) string) *LastRun {
	if r.Time.IsZero() {
		return nil
	}
	run := &LastRun{
		Revision:    r.Number,
		Time:        r.Time,
		Result:      r.Result,
		Operation:   r.Operation,
		User:        r.User,
		Commit:      r.Commit,
		Uncommitted: r.Uncommitted,
	}
	if !r.IsGood() && r.Number > 0 {
		run.Next = newCommand("history", "--revision", strconv.Itoa(r.Number))
	}
	return run
}
