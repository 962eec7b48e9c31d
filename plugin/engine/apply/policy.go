package apply

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// Policy holds the choices of the user.
type Policy struct {
	// FieldManager is the field manager of every write; empty means the client's.
	FieldManager string
	// Validation is the server's field validation: Strict, Warn or Ignore; empty is
	// the server's default.
	Validation string
	// NoWait doesn't wait until objects are ready, unless another object needs that, such as a
	// CustomResourceDefinition before its objects. Deletions still wait.
	NoWait bool
	// IgnoreUnchanged starts deletions even if unchanged objects aren't ready.
	IgnoreUnchanged bool
	// RequireAllReady waits for every object, including unchanged ones. An object that doesn't become ready
	// is a failure of the run, even if it wasn't ready before.
	RequireAllReady bool
	// ObjectTimeout limits the attempts at one object, and then the wait for it; 0 means 15
	// minutes for each.
	ObjectTimeout time.Duration
	// WaitTimeout, if it isn't 0, limits the wait for one object. An annotation of the object
	// has precedence, see rules.Strategy.
	WaitTimeout time.Duration
	// Timeout limits the whole run; 0 means no limit.
	Timeout time.Duration
	// Replan applies a new plan to an object that has changed since the plan was shown.
	Replan bool
	// Propagation of deletions; empty means Background.
	Propagation metav1.DeletionPropagation
	// Guards can prevent deletions; see DefaultPolicy for the usual ones.
	Guards []prune.Filter
	// WaitRules are the user's conditions for readiness. The first rule that matches an object
	// decides, before any built-in rule.
	WaitRules []rules.WaitRule
	// AwaitsOperators waits for the reports of operators. Without it, kstatus alone judges a custom
	// resource that has no rule.
	AwaitsOperators bool
	// OwnerLabel is the key of a label that tells the objects of this run from many others in their
	// namespace. If it is set, waits read no objects and Pods of the others, with more requests.
	OwnerLabel string
	// CollectLogs adds the last log lines of a failed Pod to the failure.
	CollectLogs bool
	// OmitsLogTail reduces these lines to the message of the error.
	OmitsLogTail bool
	// Stuck is the reaction if the new Pods of an object keep failing.
	Stuck wait.StuckPolicy
	// Limits are for new Pods. Limits.Fault must be 0 if the user has set a time limit.
	Limits wait.Limits
}

// DefaultPolicy is the policy for manifests, see docs/reference/deleting.md. pruneProtected allows the
// deletion of Namespaces, CustomResourceDefinitions and volumes.
func DefaultPolicy(pruneProtected bool) Policy {
	return Policy{
		ObjectTimeout:   defaultObjectTimeout,
		Propagation:     metav1.DeletePropagationBackground,
		Guards:          prune.DefaultFilters(pruneProtected),
		CollectLogs:     true,
		AwaitsOperators: true,
		Stuck:           wait.WarnIfStuck,
		Limits:          wait.DefaultLimits(),
	}
}

const (
	defaultObjectTimeout = 15 * time.Minute
	defaultConcurrency   = 16
	// grace is how long requests in flight may take after an interrupt. The client waits as
	// long for the answer to a write.
	grace = 15 * time.Second
	// maxReplans limits how often an object is planned again because other users or controllers keep changing it.
	maxReplans = 10
)

// objectTimeout limits the time for all attempts at one object.
func (p Policy) objectTimeout() time.Duration {
	limit := p.ObjectTimeout
	if limit > 0 {
		return limit
	}
	return defaultObjectTimeout
}
