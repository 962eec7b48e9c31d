package planner

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// maxClockSkew is the usual difference between the clocks of a run and of the server.
const maxClockSkew = 2 * time.Second

// excuseOwnWrites turns drift into a plain change if it comes from a run that didn't record its writes.
func excuseOwnWrites(c *comparison, list []judgedFinding) {
	for i, j := range list {
		if j.verdict == plan.VerdictDrift && c.isOwnWrite(j.Finding) {
			list[i].verdict = plan.VerdictChange
		}
	}
}

func (c *comparison) isOwnWrite(f compare.Finding) bool {
	switch {
	case !c.lastRun.MayHideWrites() || len(c.ownership.AllButUs(f)) > 0:
		return false
	case !f.Order && len(c.ownership.Filter(f, c.ownership.IsOurs)) > 0:
		return true
	}
	// A removed field and the order of a list have no owner.
	isSinceStart := func(o compare.Owner) bool {
		return c.ownership.IsOurs(o.Author) &&
			o.Author.Time != nil &&
			!o.Author.Time.Before(c.lastRun.Time.Add(-maxClockSkew))
	}
	return c.lastRun.Result == state.ResultRunning && slices.ContainsFunc(c.ownership.Entries, isSinceStart)
}

// lastRun returns the last run of the object's record. It is zero without a record.
func (s *subject) lastRun() state.Run {
	if s.record == nil {
		return state.Run{}
	}
	return s.record.LastRun
}
