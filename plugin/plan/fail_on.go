package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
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
		change := DriftCheck{Ref: o.Ref, Op: o.Op, IsMissing: o.Missing, Differences: o.ListAllDifferences()}
		if o.Predecessor != nil {
			change.Predecessor = o.Predecessor.Ref.Name
		}
		if ref, found := change.FindOverwritten(); found {
			drifted = append(drifted, ref)
		}
		for _, f := range o.Added {
			if !f.Overwritten && !o.Removes(f) {
				kept++
			}
		}
	}
	return CheckFindings(p.FailOn, kept, drifted, p.Findings)
}

// CheckFindings returns an error for the findings that failOn names. added is the number of fields
// that were added by hand and stay. The error quotes no values.
func CheckFindings(failOn []string, added int, drifted []object.Ref, findings Findings) error {
	findings = findings.Accept(failOn)
	var all []error
	if added > 0 && slices.Contains(failOn, FailOnAdded) {
		all = append(all, fmt.Errorf("%s added by hand (--fail-on added): copy each one into the files, or remove it",
			wording.Count(added, "field")))
	}
	if len(drifted) > 0 && slices.Contains(failOn, FailOnDrift) {
		all = append(all, fmt.Errorf("--fail-on drift refuses to overwrite the changes in the cluster to %s: copy them into the files, or use --fail-on %s",
			wording.List(drifted, maxNamedFindings), formatWithoutDrift(failOn)))
	}
	i := slices.IndexFunc(findings, func(f Finding) bool { return f.HasFailed && f.isRefusedBy(failOn) })
	if i >= 0 {
		all = append(all, fmt.Errorf("--fail-on %s needs the check %s, which a failed request prevented: see the plan, and run the command again",
			strings.Join(failOn, ","), findings[i].Type))
	}
	all = append(all, checkEffects(failOn, findings.Effects()), checkRemarks(failOn, findings.Remarks()))
	return errors.Join(all...)
}

// formatWithoutDrift returns the value of --fail-on that allows drift and keeps the other checks.
func formatWithoutDrift(failOn []string) string {
	others := slice.Reject(failOn, func(value string) bool { return value == FailOnDrift })
	isCheck := func(value string) bool { return !strings.HasPrefix(value, AcceptPrefix) }
	if !slices.ContainsFunc(others, isCheck) { // exceptions alone would keep spec.failOn
		return "none"
	}
	return strings.Join(others, ",")
}

func checkEffects(failOn []string, effects Findings) error {
	var found, accepting []string
	seen := map[string]bool{}
	for _, e := range effects {
		name := fmt.Sprintf("%s (%s)", e.Object, e.Type)
		if e.Severity == SeverityNotChecked {
			name = fmt.Sprintf("%s (%s, not checked)", e.Object, e.Type)
		}
		if e.isRefusedBy(failOn) && !e.HasFailed && !seen[name] {
			found = append(found, name)
			accepting = append(accepting, AcceptPrefix+e.Type)
			seen[name] = true
		}
	}
	if len(found) == 0 {
		return nil
	}
	slices.Sort(accepting)
	return fmt.Errorf("--fail-on %s refuses the effects on %s: change the files, or accept an effect with the annotation %s: TYPE. "+
		"For this run alone, add --fail-on=%s",
		strings.Join(failOn, ","), wording.List(found, maxNamedFindings), AcceptAnnotation, strings.Join(slices.Compact(accepting), ","))
}

func checkRemarks(failOn []string, remarks Findings) error {
	var found, accepting []string
	for _, f := range remarks {
		if !f.isRefusedBy(failOn) || f.HasFailed {
			continue
		}
		found = append(found, fmt.Sprintf("%s (%s)", f.nameSubject(), f.FailOnValue()))
		if !slices.Contains(accepting, AcceptPrefix+f.FailOnValue()) {
			accepting = append(accepting, AcceptPrefix+f.FailOnValue())
		}
	}
	if len(found) == 0 {
		return nil
	}
	return fmt.Errorf("--fail-on %s refuses the plan for %s: if you intend the change, add --fail-on=%s",
		strings.Join(failOn, ","), wording.List(found, maxNamedFindings), strings.Join(accepting, ","))
}

// nameSubject names what a remark is about. A prediction of Helm has no manifest.
func (f Finding) nameSubject() string {
	switch {
	case f.Manifest != "":
		return "manifest " + f.Manifest
	case f.Object.Name != "":
		return f.Object.String()
	}
	return "the release"
}

// isRefusedBy reports whether --fail-on names a finding. A failed check may hide a warning.
func (f Finding) isRefusedBy(failOn []string) bool {
	if f.Accepted || f.IsOptional {
		return false
	}
	mayWarn := f.Severity == SeverityWarning ||
		(f.HasFailed && f.Type != StaleConfigEffect && f.Type != NewObjectEffect)
	return slices.Contains(failOn, f.FailOnValue()) || (mayWarn && slices.Contains(failOn, FailOnWarning))
}

// AcceptPrefix begins a value of --fail-on that accepts the findings of one type.
const AcceptPrefix = "-"

// Accept returns the findings with the exceptions of --fail-on applied. An accepted remark is no warning any more, and
// becomes a caution. An effect keeps its severity.
func (list Findings) Accept(failOn []string) Findings {
	out := slices.Clone(list)
	for i, f := range out {
		if !slices.Contains(failOn, AcceptPrefix+f.FailOnValue()) {
			continue
		}
		out[i].Accepted = true
		if f.Severity == SeverityWarning && !f.IsEffect {
			out[i].Severity = SeverityCaution
		}
	}
	return out
}

// AcceptAnnotation names the types of effects that are accepted for an object, separated by commas.
const AcceptAnnotation = "tazuna.pepabo.com/accept-effect"

// FailOnDrift is the value of --fail-on for a change in the cluster that the run would overwrite.
const FailOnDrift = "drift"

// DriftCheck has the facts about an object that --fail-on drift needs. A plan and its report both have them.
type DriftCheck struct {
	Ref       object.Ref
	Op        Op
	IsMissing bool
	// Predecessor is a name, or empty. Differences includes its drift.
	Predecessor string
	Differences []Difference
}

// FindOverwritten returns the object whose change in the cluster the run undoes. That change may be a deletion.
func (c DriftCheck) FindOverwritten() (ref object.Ref, found bool) {
	ref = c.Ref
	hasDrift := slices.ContainsFunc(c.Differences, Difference.IsForeign)
	if hasDrift && c.Predecessor != "" && (c.Op == OpCreate || c.Op == OpNone) { // the object has no drift of its own
		ref.Name = c.Predecessor
		return ref, true
	}
	return ref, c.Op.Writes() && (c.IsMissing || hasDrift)
}
