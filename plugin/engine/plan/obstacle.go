package plan

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ObstacleType names a row in the table of package obstacle.
type ObstacleType string

// The types of the obstacles that a plan doesn't show by itself.
const (
	ObstacleFreeze      ObstacleType = "freeze"
	ObstacleBusyLock    ObstacleType = "busy-lock"
	ObstaclePermission  ObstacleType = "missing-permission"
	ObstacleSavedPlan   ObstacleType = "saved-plan"
	ObstacleNamespace   ObstacleType = "namespace"
	ObstacleContext     ObstacleType = "other-context"
	ObstacleRestoration ObstacleType = "restoration"
)

// The types of the obstacles that follow from a plan.
const (
	ObstacleFailOn            ObstacleType = "fail-on"
	ObstacleWarning           ObstacleType = "warning"
	ObstacleFailedCheck       ObstacleType = "failed-check"
	ObstacleInvalid           ObstacleType = "invalid-object"
	ObstacleUnreadable        ObstacleType = "unreadable-object"
	ObstacleFailed            ObstacleType = "failed-object"
	ObstacleOrder             ObstacleType = "order"
	ObstacleConflict          ObstacleType = "conflict"
	ObstacleImmutable         ObstacleType = "immutable-field"
	ObstacleRival             ObstacleType = "rival"
	ObstacleRefused           ObstacleType = "refused-object"
	ObstacleUnavailableAPI    ObstacleType = "unavailable-api"
	ObstacleRefusedDeletion   ObstacleType = "refused-deletion"
	ObstacleUncheckedDeletion ObstacleType = "unchecked-deletion"
	ObstacleEmptyFile         ObstacleType = "empty-file"
)

// Outcome is what an obstacle does to a run.
type Outcome string

// The outcomes of an obstacle.
const (
	// OutcomeStop ends the run before its first write.
	OutcomeStop Outcome = "stop"
	// OutcomeAsk is OutcomeStop unless the user accepts the obstacle at the question.
	OutcomeAsk Outcome = "ask"
	// OutcomeLeave leaves the objects as they are. The run does its other work, and doesn't succeed.
	OutcomeLeave Outcome = "leave"
	// OutcomeNote is for an obstacle of this moment or this user. A later run may not meet it.
	OutcomeNote Outcome = "note"
)

// Obstacle is a reason why a run can't apply its whole plan (docs/reference/order.md).
type Obstacle struct {
	Type    ObstacleType `json:"type"`
	Outcome Outcome      `json:"outcome"`
	// ExitCode is that of a run whose first obstacle this is.
	ExitCode int `json:"exitCode"`
	// Check is the value of --fail-on for a finding.
	Check string `json:"check,omitempty"`
	// Manifests is empty if the obstacle concerns the whole run.
	Manifests []string       `json:"manifests,omitempty"`
	Objects   []EffectObject `json:"objects,omitempty"`
	Message   string         `json:"message"`
	// Remedy is a way on that loses nothing. It may be empty.
	Remedy string `json:"remedy,omitempty"`
	// Flags lift the obstacle. It is empty if no flag does.
	Flags []Remedy `json:"flags,omitempty"`
	// CausedBy is set if only the plan with these flags has the obstacle.
	CausedBy []Remedy `json:"causedBy,omitempty"`
	// Brief replaces Message for a reader who sees the reason in the diff, at the object. Otherwise it is empty.
	Brief string `json:"-"`
	// FailsCommand is set if the command that has made the plan ends with an error instead of its work.
	FailsCommand bool `json:"-"`
}

// IsRefusal reports whether the run stops on purpose, and not because something has failed.
func (o Obstacle) IsRefusal() bool { return o.ExitCode == RefusalCode }

// IsOfObject reports whether the plan refuses the operation on one object, or has failed to plan it.
func (o Obstacle) IsOfObject() bool { return o.Brief != "" }

// The exit codes of obstacles.
const (
	FailureCode = 1
	RefusalCode = 3
)

// Obstacles are in the order of their weight. The first one that fails a command gives its exit code.
type Obstacles []Obstacle

// With returns the obstacles that have one of the outcomes.
func (list Obstacles) With(outcomes ...Outcome) Obstacles {
	return slice.Filter(list, func(o Obstacle) bool { return slices.Contains(outcomes, o.Outcome) })
}

// Lasting returns the obstacles that any run of the plan will meet.
func (list Obstacles) Lasting() Obstacles { return list.With(OutcomeStop, OutcomeAsk, OutcomeLeave) }

// Failing returns the obstacles that fail the command.
func (list Obstacles) Failing() Obstacles {
	return slice.Filter(list, func(o Obstacle) bool { return o.FailsCommand })
}

// Has reports whether an obstacle has one of the types.
func (list Obstacles) Has(types ...ObstacleType) bool {
	return slices.ContainsFunc(list, func(o Obstacle) bool { return slices.Contains(types, o.Type) })
}

// ListStoppingObjects returns the refused objects, if a run can go on without them. Otherwise it returns nil.
func (list Obstacles) ListStoppingObjects() (refs []object.Ref) {
	for _, o := range list.With(OutcomeStop) {
		switch {
		case len(o.CausedBy) > 0:
		case !o.IsOfObject():
			return nil
		default:
			refs = append(refs, object.Ref(o.Objects[0]))
		}
	}
	return refs
}

// ListNames returns the check or else the type of each obstacle, each name once.
func (list Obstacles) ListNames() (names []string) {
	for _, o := range list {
		names = appendNew(names, o.name())
	}
	return names
}

func (o Obstacle) name() string {
	if o.Check != "" {
		return o.Check
	}
	return string(o.Type)
}

// maxReasons limits the lines for the obstacles of one name.
const maxReasons = 5

// ListReasons returns a text for each obstacle. If briefEnd isn't nil, it follows each Brief, which replaces the Message.
func (list Obstacles) ListReasons(briefEnd *string) (reasons []string) {
	byName := map[string][]string{}
	for _, o := range list {
		text := o.Message
		if briefEnd != nil && o.Brief != "" {
			text = o.Brief + *briefEnd
		}
		if len(o.CausedBy) > 0 {
			text = "with " + joinFlags(o.CausedBy) + ": " + text
		}
		byName[o.name()] = append(byName[o.name()], text)
	}
	for _, name := range list.ListNames() {
		reasons = append(reasons, wording.Shorten(byName[name], maxReasons)...)
	}
	return reasons
}

// ListRemedies returns each remedy once.
func (list Obstacles) ListRemedies() (remedies []string) {
	for _, o := range list {
		if o.Remedy != "" {
			remedies = appendNew(remedies, o.Remedy)
		}
	}
	return remedies
}

// ListPlanFlags returns the flags that lift obstacles by changing the plan. An exception of --fail-on changes none.
func (list Obstacles) ListPlanFlags() (flags []Remedy) {
	for _, o := range list {
		if o.Check == "" {
			flags = appendNew(flags, o.Flags...)
		}
	}
	return flags
}

// FormatFlags returns all flags that the plan needs, or "".
func (list Obstacles) FormatFlags() string {
	flags := list.ListPlanFlags()
	var checks []string
	for _, o := range list {
		if o.Check != "" && len(o.Flags) > 0 {
			checks = appendNew(checks, o.Check)
		}
	}
	if len(checks) > 0 {
		flags = append(flags, AcceptChecks(checks...))
	}
	return joinFlags(flags)
}

// AdviseOnFlags returns the sentence with all flags that the plan needs, or "".
func (list Obstacles) AdviseOnFlags() string {
	flags := list.FormatFlags()
	switch {
	case flags == "":
		return ""
	case slices.ContainsFunc(list, func(o Obstacle) bool { return len(o.Flags) == 0 }):
		return "No flag allows all this. After you have resolved the rest, the plan still needs " + flags
	}
	return "If you intend this, add " + flags + " for this run"
}

// ListAdvice returns the remedies, and then the sentence with the flags.
func (list Obstacles) ListAdvice() []string {
	return slice.Reject(append(list.ListRemedies(), list.AdviseOnFlags()), func(line string) bool { return line == "" })
}

// AcceptChecks returns the flag that accepts the findings of some checks.
func AcceptChecks(checks ...string) Remedy {
	return Remedy("--fail-on=" + failon.Except(checks...).String())
}

func joinFlags(flags []Remedy) string { return strings.Join(wording.Shorten(flags, len(flags)), " ") }

func appendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}
