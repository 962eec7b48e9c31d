package run

import (
	"context"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Options are the options of every run that writes.
type Options struct {
	Source input.Source
	// Operation is the name of the run in locks and records.
	Operation string
	Choices
	// Undo replaces Choices while --atomic restores objects, and for comparisons with an earlier revision.
	Undo Choices
	// NeedsExactHashes is that of planner.Inputs.
	NeedsExactHashes bool
	// Requests limits the number of concurrent requests.
	Requests int
	// LockTimeout limits the time to wait for other runs that lock the same record.
	LockTimeout time.Duration
	// DryRun ends the run after the plan was shown.
	DryRun bool
	// Agreed says that the user accepts every plan, also a new one that replaces an outdated plan.
	Agreed bool
	// ShowSecrets leaves secret values unmasked in events and errors.
	ShowSecrets bool
	// DemandsReadiness keeps the post hooks of an installation behind the readiness of its objects, as --wait does in Helm.
	DemandsReadiness bool
	// FollowsHookLogs passes the logs of hooks to the Observer while they run.
	FollowsHookLogs bool
	// StreamsEvents says that a program reads the events. They then have the log of a failed hook in any case.
	StreamsEvents bool
	// Message is stored with the revisions of the run.
	Message string
	// MaxRevisions sets the number of revisions that the histories keep; 0 doesn't change it.
	MaxRevisions int
	// SecretHistory says whether the run keeps the secret values that it replaces. It is nil if the user hasn't chosen.
	SecretHistory *bool
	// checksCreations is that of planner.RuleList. It also holds for the plans with advised flags.
	checksCreations bool
	// isAtomic is that of ApplyOptions, also for those plans.
	isAtomic bool
}

// Choices are the user's choices about a plan and its writes. The rules of both policies come from the files.
type Choices struct {
	Plan  planner.Policy
	Apply apply.Policy
}

// Run is a planned Apply, Rollback, Destroy or Adopt. The caller shows it, asks the user, and executes it.
type Run interface {
	// Plan returns the planned changes.
	Plan() *plan.Plan
	// Review returns them with their findings and obstacles.
	Review() *plan.Review
	// Obstacle returns the reason why Execute would refuse to start, or nil.
	Obstacle() error
	// IsForbidden reports whether a freeze or missing rights stop any plan. The Obstacle names them.
	IsForbidden() bool
	// Question returns the question that the user must confirm before Execute. It is empty if Execute writes no object.
	Question() string
	// ListWarnings returns the types of the findings that the user accepts with that answer. They stop a run without a question.
	ListWarnings() []string
	// Without plans the run again and leaves these objects out.
	Without(ctx context.Context, except map[object.Ref]bool) (Run, error)
	// Execute applies and records the plan, or returns the reason why it can't. The result is never nil.
	Execute(ctx context.Context, observer Observer) (*Result, error)
}
