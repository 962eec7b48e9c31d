package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Severity is the importance of an effect.
type Severity string

// The severities of an effect.
const (
	SeverityWarning Severity = "warning"
	SeverityInfo    Severity = "info"
	// SeverityNotChecked marks a question that has no answer, usually because a right is missing.
	SeverityNotChecked Severity = "not-checked"
)

// Effect is something that a plan will do to the running cluster (docs/concepts/effects.md).
type Effect struct {
	Type     string       `json:"type"`
	Object   EffectObject `json:"object"`
	Severity Severity     `json:"severity"`
	// Message is a sentence that begins with Object.String and a blank. It is only masked in a report.
	Message string `json:"message"`
	// Accepted is set if an annotation accepts the effect. It is then no warning, and stops no run.
	Accepted bool `json:"accepted,omitempty"`
	// HasFailed is set if the cause of SeverityNotChecked is a failed read, and not a missing right.
	HasFailed bool `json:"failed,omitempty"`
	// IsPlainRestart is set for an ordinary rollout. RestartedPods is 0 if their number is unknown.
	IsPlainRestart bool `json:"-"`
	RestartedPods  int  `json:"-"`
	// Sources are the objects whose values Message may quote. A report doesn't have them.
	Sources []*Object `json:"-"`
}

// EffectObject is the affected object or subject. It may be outside the plan.
type EffectObject struct {
	Group     string `json:"group,omitempty"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// String returns a text such as "Deployment shop/web".
func (o EffectObject) String() string {
	return object.Ref(o).Brief()
}

// Predicate returns the message without the object.
func (e Effect) Predicate() string { return strings.TrimPrefix(e.Message, e.Object.String()+" ") }

// RestartEffect is the type of the effects that restart or stop Pods.
const RestartEffect = "restart"

// The types whose effects are never warnings.
const (
	StaleConfigEffect = "stale-config"
	NewObjectEffect   = "new-object"
)

// The values of --fail-on besides the types of effects.
const (
	FailOnAdded   = "added"
	FailOnWarning = "warning"
)

// maxNamedFindings limits the objects in an error of --fail-on.
const maxNamedFindings = 3

// CheckFailOn returns an error if the plan has a finding of a type in FailOn.
func (p *Plan) CheckFailOn() error {
	kept := 0
	var drifted []object.Ref
	for _, o := range p.Objects {
		if OverwritesDrift(o.Op, o.Missing, o.Differences) {
			drifted = append(drifted, o.Ref)
		}
		for _, f := range o.Added {
			if !f.Overwritten && !o.Removes(f) {
				kept++
			}
		}
	}
	return CheckFindings(p.FailOn, kept, drifted, p.Effects)
}

// CheckFindings returns an error for the findings that failOn names. added is the number of fields
// that were added by hand and stay. The error quotes no values.
func CheckFindings(failOn []string, added int, drifted []object.Ref, effects []Effect) error {
	var all []error
	if added > 0 && slices.Contains(failOn, FailOnAdded) {
		all = append(all, fmt.Errorf("%s added by hand (--fail-on added): copy each one into the files, or remove it",
			wording.Count(added, "field")))
	}
	if len(drifted) > 0 && slices.Contains(failOn, FailOnDrift) {
		all = append(all, fmt.Errorf("--fail-on drift refuses to overwrite the changes in the cluster to %s: copy them into the files, or use --fail-on none",
			wording.List(drifted, maxNamedFindings)))
	}
	i := slices.IndexFunc(effects, func(e Effect) bool { return e.HasFailed && e.isRefusedBy(failOn) })
	if i >= 0 {
		all = append(all, fmt.Errorf("--fail-on %s needs the check %s, which a failed request prevented: see the plan, and run the command again",
			strings.Join(failOn, ","), effects[i].Type))
	}
	var found []string
	seen := map[string]bool{}
	for _, e := range effects {
		name := fmt.Sprintf("%s (%s)", e.Object, e.Type)
		if e.Severity == SeverityNotChecked {
			name = fmt.Sprintf("%s (%s, not checked)", e.Object, e.Type)
		}
		if e.isRefusedBy(failOn) && !e.HasFailed && !seen[name] {
			found = append(found, name)
			seen[name] = true
		}
	}
	if len(found) > 0 {
		all = append(all, fmt.Errorf("--fail-on %s refuses the effects on %s: change the files, or accept an effect with the annotation %s: TYPE",
			strings.Join(failOn, ","), wording.List(found, maxNamedFindings), AcceptAnnotation))
	}
	return errors.Join(all...)
}

// isRefusedBy reports whether --fail-on names an effect. A failed check may hide a warning.
func (e Effect) isRefusedBy(failOn []string) bool {
	mayWarn := e.Severity == SeverityWarning ||
		(e.HasFailed && e.Type != StaleConfigEffect && e.Type != NewObjectEffect)
	return !e.Accepted && (slices.Contains(failOn, e.Type) || (mayWarn && slices.Contains(failOn, FailOnWarning)))
}

// AcceptAnnotation names the types of effects that are accepted for an object, separated by commas.
const AcceptAnnotation = "tazuna.pepabo.com/accept-effect"

// FailOnDrift is the value of --fail-on for a change in the cluster that the run would overwrite.
const FailOnDrift = "drift"

// OverwritesDrift reports whether an operation undoes a change in the cluster, which may be a deletion.
func OverwritesDrift(op Op, isMissing bool, differences []Difference) bool {
	return op.Writes() && (isMissing || slices.ContainsFunc(differences, Difference.IsForeign))
}
