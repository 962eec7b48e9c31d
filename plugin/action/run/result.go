package run

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Observer learns what a run does while it writes.
type Observer interface {
	// Replanning reports that another run has changed the record of a manifest since the plan.
	Replanning(manifest string)
	// Replanned receives the plan that replaces the confirmed one. An error ends the run.
	Replanned(ctx context.Context, p *plan.Review) error
	// ConfirmInterrupt asks the user whether a rollback should stop the run that holds its lock.
	ConfirmInterrupt(ctx context.Context) bool
	// Begin is called before the run writes objects, and again before --atomic restores them. It returns a
	// function for the events of that phase, and one for its end.
	Begin(isUndo bool) (receive func(apply.Event), end func(), err error)
	// Ended receives the outcome of such a phase.
	Ended(Phase)
	HookDone(release string, event helm.Event, hooks ...object.Ref)
	// HookLogged receives a line of a running hook, for Options.FollowsHookLogs.
	HookLogged(LogLine)
	TestPassed(test string)
}

// Phase is the outcome of writing a plan.
type Phase struct {
	Plan   *plan.Plan
	Counts apply.Counts
	Logs   []LogLine
}

// LogLine is a masked line of a hook, or of a container that asks for kapp's deploy-logs.
type LogLine struct{ Source, Text string }

// Result has the facts about a run that has ended, also with an error.
type Result struct {
	// Findings are about the execution, so --fail-on doesn't apply to them.
	Findings plan.Findings
	// Plan is the last plan of the run.
	Plan *plan.Review
	// IsUnchanged is set if the run found nothing to write, and no object has failed.
	IsUnchanged bool
	// HasFailedObjects is set if the run has tried to write, and an object or a hook didn't succeed.
	HasFailedObjects bool
	// Destination names the revisions that a rollback returns to. It is empty in other runs.
	Destination string
	// KeptFields are the fields outside Secrets that a rollback has left as they are, because of --keep-current-secrets.
	KeptFields []rollback.KeptField
	// Confirmed has the manifests that got a good revision because their objects have become ready.
	Confirmed      []string
	RemovedRecords []string
	TakenObjects   []TakenObjects
	// TakenReleases are the releases that Helm no longer lists.
	TakenReleases []helm.Key
	ChartNotes    []releases.ChartNotes
	// Texts are what manifests print after an apply. They are secret.
	Texts []ManifestText
	// LastEvents end with an EventEnded that has the verdict of the whole run.
	LastEvents []apply.Event
	Next       NextCommands
}

// TakenObjects have left another record because of --force-conflicts.
type TakenObjects struct {
	From    state.Address
	Objects []object.Ref
}

// ManifestText is the output of a manifest.
type ManifestText struct{ Manifest, Text string }

// NextCommands help after a failed run. Each may be empty.
type NextCommands struct {
	// Logs or Status shows more about the first object in trouble.
	Logs, Status string
	// Rollbacks undo a failed apply, or get past the refusals of a rollback.
	Rollbacks []string
	// Restarts replace the Pods that only fail because they haven't read their restored settings.
	Restarts []string
	// Notes explain the commands, such as how far back a rollback goes, and what it leaves.
	Notes []string
}
