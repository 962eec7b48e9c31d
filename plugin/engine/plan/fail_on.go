package plan

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// AcceptAnnotation names the types of effects that are accepted for an object, separated by commas.
const AcceptAnnotation = "tazuna.pepabo.com/accept-effect"

// ListAccepted returns the types in the AcceptAnnotation of an object.
func ListAccepted(body map[string]any) []string {
	return SplitList(fields.TextAt(body, "metadata", "annotations", AcceptAnnotation))
}

// SplitList returns the words of an annotation, which commas or spaces separate.
func SplitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}

// Accept returns the findings with the exceptions of --fail-on applied. An accepted remark is no warning any more, and
// becomes a caution. An effect keeps its severity.
func (list Findings) Accept(failOn failon.List) Findings {
	out := slices.Clone(list)
	for i, f := range out {
		if !failOn.HasException(f.FailOnValue()) {
			continue
		}
		out[i].Accepted = true
		if f.Severity == SeverityWarning && !f.IsEffect {
			out[i].Severity = SeverityCaution
		}
	}
	return out
}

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
