package obstacle

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// Command is the use of a plan.
type Command int

// The commands that judge a plan.
const (
	// Write is a run.
	Write Command = iota
	// DryRun is a run with --dry-run.
	DryRun
	// Save is plan --save.
	Save
	// Diff compares with a cluster, and OfflineDiff with other files.
	Diff
	OfflineDiff
)

// row has all that the obstacles of one type have in common.
type row struct {
	name     plan.ObstacleType
	exitCode int
	// whole is the outcome in an apply. partial is that in a run which does what it can.
	whole, partial plan.Outcome
	// noteIn has the commands that only name the obstacle.
	noteIn []Command
	// failsDiff is set if a diff with a cluster exits with exitCode too.
	failsDiff bool
	// isRefusedByAtomic is set if --atomic turns the obstacle into a stop and a refusal.
	isRefusedByAtomic bool
	// predicate follows the name of an object in Obstacle.Brief.
	predicate string
}

// listRows returns the table. The first obstacle in this order gives the exit code.
func listRows() []row {
	const (
		failure = plan.FailureCode
		refusal = plan.RefusalCode
		stop    = plan.OutcomeStop
		leave   = plan.OutcomeLeave
	)
	reviews := []Command{Save, Diff} // another user may run the plan
	predictions := []Command{DryRun, Save, Diff}
	always := []Command{Write, DryRun, Save, Diff}
	return []row{
		{plan.ObstacleFreeze, refusal, stop, stop, predictions, false, false, ""},
		{plan.ObstaclePermission, failure, stop, stop, predictions, false, false, ""},
		{plan.ObstacleSavedPlan, refusal, stop, stop, nil, false, false, ""},
		{plan.ObstacleNamespace, refusal, stop, stop, nil, false, false, ""},
		{plan.ObstacleContext, refusal, stop, stop, nil, true, false, ""},
		{plan.ObstacleRestoration, refusal, stop, stop, nil, false, false, ""},
		{plan.ObstacleFailOn, refusal, stop, stop, nil, true, false, ""},
		{plan.ObstacleWarning, refusal, stop, stop, nil, false, false, ""},
		{plan.ObstacleFailedCheck, failure, stop, stop, nil, false, false, ""},
		{plan.ObstacleInvalid, failure, stop, leave, nil, false, true, "can't be applied"},
		{plan.ObstacleUnreadable, failure, stop, leave, reviews, false, true, "can't be read"},
		{plan.ObstacleFailed, failure, stop, leave, nil, false, true, "can't be applied"},
		{plan.ObstacleOrder, failure, stop, stop, nil, false, false, ""},
		{plan.ObstacleConflict, refusal, stop, leave, nil, false, true, "has a conflict"},
		{plan.ObstacleImmutable, refusal, stop, leave, nil, false, true, "can't be updated"},
		{plan.ObstacleRival, refusal, stop, stop, nil, false, true, "can't run beside another object"},
		{plan.ObstacleRefused, refusal, stop, leave, nil, false, true, "is refused"},
		{plan.ObstacleUnavailableAPI, failure, leave, leave, nil, false, true, "can't be applied yet"},
		{plan.ObstacleRefusedDeletion, refusal, leave, leave, nil, false, true, "isn't deleted"},
		{plan.ObstacleUncheckedDeletion, failure, leave, leave, reviews, false, true, ""},
		{plan.ObstacleEmptyFile, refusal, leave, leave, nil, false, true, ""},
		{plan.ObstacleBusyLock, failure, stop, stop, always, false, false, ""}, // a run only knows when it takes the lock
	}
}

// complete fills in the fields of an obstacle that follow from its row.
func (r row) complete(o plan.Obstacle, facts Facts) plan.Obstacle {
	o.ExitCode = r.exitCode
	o.Outcome = r.whole
	switch {
	case slices.Contains(r.noteIn, facts.Command):
		o.Outcome = plan.OutcomeNote
	case r.name == plan.ObstacleWarning && facts.Consent.covers(o.Check):
		o.Outcome = plan.OutcomeAsk
	case facts.IsPartial:
		o.Outcome = r.partial
	case facts.IsAtomic && r.isRefusedByAtomic:
		o.Outcome = plan.OutcomeStop
		o.ExitCode = plan.RefusalCode
	}
	o.FailsCommand = r.fails(facts.Command, o.Outcome)
	if r.predicate != "" {
		o.Brief = o.Objects[0].String() + " " + r.predicate
	}
	return o
}

func (r row) fails(command Command, outcome plan.Outcome) bool {
	switch command {
	case Write:
		return outcome == plan.OutcomeStop
	case DryRun, Save:
		return outcome == plan.OutcomeStop || outcome == plan.OutcomeLeave
	case Diff:
		return r.failsDiff
	case OfflineDiff:
	}
	return false
}
