package wait

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// Config has the facts about a run. It doesn't change.
type Config struct {
	// Plan has the other objects of the run, which may repair a subject or hold the capacity that it needs.
	Plan *plan.Plan
	Policy
	// Started is the start of Policy.RunTimeout.
	Started time.Time
	// ReadActivity is called if a failure may end with the caller's other work.
	ReadActivity func() Activity
	// Scrub hides the secret values of one object in a text, and ScrubAll those of the whole run.
	Scrub    func(o *plan.Object, text string) string
	ScrubAll func(text string) string
	// DescribeError returns a masked text for a failed read.
	DescribeError func(o *plan.Object, err error) string
}

// Policy has the user's choices about waiting.
type Policy struct {
	// NoWait only waits for subjects that hold other objects.
	NoWait bool
	// AwaitsUnchanged also waits for unchanged objects. With RequireAllReady, they also fail if they
	// weren't ready before.
	AwaitsUnchanged, RequireAllReady bool
	// Timeout limits the wait for an object without a limit of its own. RunTimeout is 0 if the run has no limit.
	Timeout, RunTimeout time.Duration
	// WaitRules decide before any built-in rule.
	WaitRules []rules.WaitRule
	// AwaitsOperators waits for the reports of operators. Without it, kstatus alone judges a custom resource that
	// has no rule.
	AwaitsOperators bool
	Stuck           StuckPolicy
	Limits          Limits
	// CanRestore is set if the caller acts on Report.IsUnstarted.
	CanRestore bool
	// ShowsLogs adds the last log lines of a failing Pod to its reports.
	ShowsLogs bool
	// OmitsLogTail reduces these lines to the message of the error.
	OmitsLogTail bool
	// FieldManager is that of the run's writes.
	FieldManager string
}

// Limits say when a run knows enough about new Pods. A limit of 0 is turned off.
type Limits struct {
	// Fault is how long a fault may last, unless the user has set a time limit.
	Fault time.Duration
	// Watch is how long a new container without a readiness probe must run.
	Watch time.Duration
	// Stall is how long started Pods stay unready until they count as Stalled.
	Stall time.Duration
}

// DefaultLimits returns the limits for manifests. The kubelet tries again at about 190 seconds, so a dependency may be
// three minutes late.
func DefaultLimits() Limits {
	return Limits{Fault: 200 * time.Second, Watch: 10 * time.Second, Stall: 2 * time.Minute}
}

// StuckPolicy is the reaction if a Pod of an object's new revision has a lasting readiness.Fault.
type StuckPolicy int

// The reactions to a stuck object.
const (
	IgnoreStuck StuckPolicy = iota
	WarnIfStuck             // report it, and fail the object at Limits.Fault
	FailIfStuck             // fail the object after the Grace of its fault
)

// Activity describes the caller's work besides waiting.
type Activity struct {
	// IsWriting is set while the write of an object is queued, in flight or about to be repeated.
	IsWriting bool
	// IsBusy is also set during a hook, a test or a deletion.
	IsBusy bool
	// HasFailed is set if an object, a hook or a test has failed.
	HasFailed bool
	// LastSuccess is the last time at which finished work let other work start.
	LastSuccess time.Time
}
