package planner

import (
	"cmp"
	"context"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// The server derives some fields from others, and then stores them like any value. An apply that only changes the
// source leaves the derived field as it was. So these steps send it too.

// The two names of the ServiceAccount in a Pod. The server copies each to the other, and prefers the first.
const (
	accountName  = "serviceAccountName"
	accountAlias = "serviceAccount"
)

// deriveAccount sends both names of the ServiceAccount if the files have dropped it, or have changed only its alias.
func deriveAccount(_ context.Context, s *subject) (objectDecision, error) {
	c := s.comparison
	hasPods := kinds.IsWorkload(s.Ref) || s.Ref.GroupKind() == kinds.PodTemplate
	pod := kinds.PodSpec(s.Ref, c.desired)
	if c.custom || !hasPods || pod == nil || fields.TextAt(pod, accountName) != "" {
		return nil, nil
	}
	desired := readAccount(s.Ref, c.desired)
	live := readAccount(s.Ref, c.live)
	if desired == "" && (live == "" || live == "default") {
		return nil, nil
	}
	spec := slices.Concat(kinds.TemplatePath(s.Ref), []string{"spec"})
	paths := []fieldpath.Path{
		append(fields.Path(spec), fields.Name(accountName)),
		append(fields.Path(spec), fields.Name(accountAlias)),
	}
	applied := readAccount(s.Ref, c.applied)
	switch {
	case c.ownsDroppedField(paths): // this also works after a killed run, and without the last-applied object
		return s.sendDerived(paths, live, desired), nil
	case c.applied != nil && applied != desired:
		return s.sendDerived(paths, applied, desired), nil
	}
	return nil, nil
}

func readAccount(ref object.Ref, body map[string]any) string {
	pod := kinds.PodSpec(ref, body)
	return cmp.Or(fields.TextAt(pod, accountName), fields.TextAt(pod, accountAlias))
}

// fitPolicyTypes compares a NetworkPolicy again if the write adds its first egress rule, or removes its last one. The
// live types would ignore the new rule, or block all egress. Only the result shows that, since a rule may also be
// drift, or come from a person.
func fitPolicyTypes(_ context.Context, s *subject) (objectDecision, error) {
	isPolicyUpdate := s.Ref.GroupKind() == kinds.NetworkPolicy && s.Op == plan.OpUpdate
	if !isPolicyUpdate || !compare.HoldsNothing(readPolicyTypes(s.comparison.files)) {
		return nil, nil
	}
	after := s.PredictResult()
	fitting := listDefaultPolicyTypes(after)
	if slices.Equal(fitting, listDefaultPolicyTypes(s.Live)) || object.Equal(fitting, readPolicyTypes(after)) {
		return nil, nil
	}
	return objectDecision{compareAgain(lesson{policyTypes: fitting})}, nil
}

// derivePolicyTypes sends the result of fitPolicyTypes, even if others have set the live types.
func derivePolicyTypes(_ context.Context, s *subject) (objectDecision, error) {
	if s.lesson == nil || s.lesson.policyTypes == nil {
		return nil, nil
	}
	path := policyTypesPath()
	d := objectDecision{overrulePolicyTypes, edit(nil, []fields.Edit{{Path: path}})}
	if s.isRuled(path) {
		return d, nil
	}
	return append(d, s.deriveFields([]fieldpath.Path{path}, readPolicyTypes(s.comparison.live), s.lesson.policyTypes, nil)...), nil
}

func policyTypesPath() fieldpath.Path { return fieldpath.MakePathOrDie("spec", "policyTypes") }

func readPolicyTypes(policy map[string]any) any { return object.Field(policy, "spec", "policyTypes") }

func listDefaultPolicyTypes(policy map[string]any) []any {
	if egress, _ := object.Field(policy, "spec", "egress").([]any); len(egress) > 0 {
		return []any{"Ingress", "Egress"}
	}
	return []any{"Ingress"}
}

// ownsDroppedField reports whether this tool has applied one of the paths, the files lack it, and no other manager
// owns any of them.
func (c *comparison) ownsDroppedField(paths []fieldpath.Path) bool {
	ours := c.ownership.Owned()
	isDropped := func(p fieldpath.Path) bool { return compare.Holds(ours, p) && !c.finder.Lookup(c.desired, p).OK }
	return slices.ContainsFunc(paths, isDropped) && !slices.ContainsFunc(paths, c.hasOtherOwner)
}

func (c *comparison) hasOtherOwner(p fieldpath.Path) bool {
	return len(c.ownership.Others(compare.Finding{Path: p})) > 0
}

// isRuled reports whether one of the user's rules decides a field.
func (s *subject) isRuled(p fieldpath.Path) bool {
	return fields.NewPaths(slices.Concat(s.Diff.LeftToCluster, s.comparison.byRules.Removed)).Covers(p)
}

// sendDerived is deriveFields, unless a rule decides one of the paths, or another manager keeps one that has left the files.
func (s *subject) sendDerived(paths []fieldpath.Path, applied, desired any) objectDecision {
	c := s.comparison
	isKept := func(p fieldpath.Path) bool {
		return c.finder.Lookup(c.applied, p).OK && !c.finder.Lookup(c.desired, p).OK && c.hasOtherOwner(p)
	}
	if slices.ContainsFunc(paths, s.isRuled) || slices.ContainsFunc(paths, isKept) {
		return nil
	}
	return s.deriveFields(paths, applied, desired, c.applied)
}

// deriveFields treats the paths as if the last apply and the files had these values. last is the real last apply.
func (s *subject) deriveFields(paths []fieldpath.Path, applied, desired any, last map[string]any) (d objectDecision) {
	var inDesired, inApplied []fields.Edit
	for _, p := range paths {
		if !fields.Lookup(last, p).OK { // an update also makes its author the owner of derived fields
			d = append(d, accept(p))
		}
		inDesired = append(inDesired, fields.Edit{Path: p, To: fields.Some(desired)})
		inApplied = append(inApplied, fields.Edit{Path: p, To: fields.Some(applied)})
	}
	return append(d, reserveForReplacement(s.Request.Send), edit(inDesired, inApplied))
}
