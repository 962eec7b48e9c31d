package record

import (
	"cmp"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

const uncommittedMark = " with uncommitted changes"

// lastRun prints the run below the objects of its manifest. r may be nil.
func (p *printer) lastRun(r *facts.LastRun) {
	if r == nil {
		return
	}
	result := string(r.Result)
	revision := ""
	if r.Revision > 0 {
		revision = fmt.Sprintf("revision %d", r.Revision)
	}
	facts := joinTexts(", ", revision, joinTexts(" ", formatTime(r.Time), withPrefix("by ", r.User)), withPrefix("commit ", formatLiveCommit(r, uncommittedMark)))
	p.Text("  Last run: ", printers.Paint(p.resultColor(r.Result), printers.CleanCell(cmp.Or(r.Operation, "apply")+" "+result)), ", ", printers.CleanCell(facts))
	if r.Next != "" {
		p.Text("  Its changes: ", printers.CleanCell(r.Next))
	}
}

// formatLiveCommit is empty after --atomic. The objects then come from an earlier run, which the record doesn't describe.
func formatLiveCommit(r *facts.LastRun, mark string) string {
	if r.Result == history.RolledBack {
		return ""
	}
	return formatCommit(r.Commit, r.Uncommitted, mark)
}
