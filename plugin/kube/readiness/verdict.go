package readiness

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// State is the core of a verdict.
type State int

// States of a live object.
const (
	Waiting State = iota // not ready yet
	Ready
	Failed // waiting won't make it ready
)

// Verdict says whether a live object is ready.
type Verdict struct {
	State State
	// Reason explains why the object isn't ready; empty for a ready object.
	Reason string
	// OwnReason is Reason without the trouble of a bare Pod at its end. It is empty if Reason has no such end.
	OwnReason string
	// Note is a warning about an object that counts as ready.
	Note string
	// Unblock lets dependants start although the object is still waited for. The user's rules and the
	// rule for claims set it.
	Unblock bool
	// Held means that the object stays as it is until a user resumes it. Waiting won't help.
	Held bool
	// IsPaused means that an operator waits for a person or for an analysis. The wait then ends with a note.
	IsPaused bool
	// IsUnchecked means that the readiness can't be known. The wait then ends without a failure, after EndsAfter.
	IsUnchecked bool
	// IsAtWork is set for a general sign of active work. A run that has written the object waits for its end.
	IsAtWork bool
	// KnowsSpec is set if the rule can tell whether a status is about the current spec. A run needs no other answer then.
	KnowsSpec bool
	// LacksAddress is set with IsUnchecked for a Gateway that clients may be unable to reach.
	LacksAddress bool
	// EndsAfter, if it isn't 0, ends the wait once Condition has held for so long. Without IsUnchecked, the object fails.
	EndsAfter time.Duration
	Condition string
	Source    Source
}

// Rule judges the live objects that it knows. ok is false for any other object. Rules are never
// called for an object that is being deleted.
type Rule func(live *unstructured.Unstructured) (verdict Verdict, ok bool)

// Of judges a live object, which may be nil. The first rule that matches decides. If no rule
// matches, the built-in rules apply.
func Of(live *unstructured.Unstructured, rules ...Rule) Verdict {
	if live == nil || live.Object == nil {
		return waiting("not seen yet")
	}
	reason := UnwantedDeletion(live.Object)
	if reason != "" {
		if ReadJobEnd(live.Object) == JobCompleted {
			return Verdict{State: Ready}
		}
		return failed(reason)
	}
	if verdict, ok := firstMatch(rules, live); ok {
		return verdict
	}
	rule := builtInRule(live.GroupVersionKind().GroupKind())
	if rule != nil {
		return rule(live)
	}
	if kinds.IsBuiltIn(live.GroupVersionKind().Group) {
		return ByStatus(live)
	}
	return bySigns(live)
}

// IsRuled reports whether one of the rules matches a live object.
func IsRuled(live *unstructured.Unstructured, rules ...Rule) bool {
	_, ok := firstMatch(rules, live)
	return ok
}

func firstMatch(rules []Rule, live *unstructured.Unstructured) (verdict Verdict, ok bool) {
	for _, rule := range rules {
		verdict, ok = rule(live)
		if ok {
			return verdict, true
		}
	}
	return Verdict{}, false
}

func waiting(reason string) Verdict { return Verdict{State: Waiting, Reason: reason} }

func failed(reason string) Verdict { return Verdict{State: Failed, Reason: reason} }

// IsFailing reports whether the object has failed, or fails if its state lasts.
func (v Verdict) IsFailing() bool { return v.State == Failed || (v.EndsAfter > 0 && !v.IsUnchecked) }

// Describe returns the reason for a caller that doesn't wait any longer.
func (v Verdict) Describe() string {
	switch {
	case v.IsPaused:
		return "paused: " + v.Reason
	case v.IsUnchecked && v.Source == FromRule: // the reasons of operators are facts, even if a run doesn't act on them
		return "not checked: " + v.Reason
	default:
		return v.Reason
	}
}
