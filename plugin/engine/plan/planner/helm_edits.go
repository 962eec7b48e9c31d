package planner

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// predictWithoutDryRun drops the findings that come from the server or from admission. In place of a dry-run's result,
// it sets the live object without the edits since Helm's last write.
func predictWithoutDryRun(_ context.Context, s *subject) error {
	c := s.comparison
	if !c.mayDiffer() {
		return nil
	}
	isHelm := newHelmMatcher(c.ownership)
	edits := slice.Filter(c.local.Findings, func(f compare.Finding) bool { return isEditSinceHelm(s, f, isHelm) })
	c.local.Findings = slices.Concat(edits, findAtomicAdditions(c, edits))

	c.result = restoreDesired(c.live, c.local.Findings)
	return nil
}

// restoreDesired returns a live object with the desired values of findings. Missing items go to the end of their list.
func restoreDesired(live map[string]any, findings []compare.Finding) map[string]any {
	isMissingItem := func(f compare.Finding) bool { return !f.Live.OK && f.Path[len(f.Path)-1].FieldName == nil }
	var edits []fields.Edit
	for _, f := range slice.Reject(findings, isMissingItem) {
		edits = append(edits, fields.Edit{Path: f.Path, To: f.Desired})
	}
	restored := fields.Apply(live, edits)
	for _, f := range slice.Filter(findings, isMissingItem) {
		list := f.Path[:len(f.Path)-1]
		items, _ := fields.Lookup(restored, list).V.([]any)
		restored = fields.Set(restored, list, append(slices.Clip(items), f.Desired.V))
	}
	return restored
}

// isEditSinceHelm relies on the rule that every edit takes a field from its owner. So a field that only Helm owns is
// as Helm's request left it.
func isEditSinceHelm(s *subject, f compare.Finding, isHelm func(compare.Author) bool) bool {
	c := s.comparison
	owners := c.ownership.Filter(f, func(compare.Author) bool { return true })
	switch {
	case f.Guessed:
		return !slices.ContainsFunc(owners, isHelm) && isStoredZero(c.desired, f)
	case !f.Live.OK && isUndeclared(c.schema, f.Path):
		return false
	case !f.Live.OK && s.Ref.GroupKind() == kinds.Secret: // Helm keeps owning stringData
		return true
	case len(owners) == 0:
		return !isDefaulted(f)
	}
	return len(slice.Reject(owners, isHelm)) > 0
}

// isStoredZero reports whether the server stores a desired empty value. The Go type of a built-in kind decides that.
// For example, it keeps allowPrivilegeEscalation: false, and drops hostNetwork: false.
func isStoredZero(desired map[string]any, f compare.Finding) bool {
	isZeroScalar := f.Desired.V == false || f.Desired.V == int64(0) || f.Desired.V == ""
	if !isZeroScalar && !isSelectorOrEmptyDir(f) {
		return false
	}
	typed, err := scheme.Scheme.New(object.GVKOf(desired))
	if err != nil {
		return false
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(desired, typed); err != nil {
		return false
	}
	stored, err := runtime.DefaultUnstructuredConverter.ToUnstructured(typed)
	return err == nil && fields.Lookup(stored, f.Path).OK
}

// isSelectorOrEmptyDir reports whether a desired {} has a meaning. The server's defaulting removes some other
// structs, such as sessionAffinityConfig.
func isSelectorOrEmptyDir(f compare.Finding) bool {
	name := f.Path[len(f.Path)-1].FieldName
	if name == nil || f.Desired.V == nil {
		return false
	}
	return *name == "emptyDir" || strings.HasSuffix(strings.ToLower(*name), "selector")
}

// newHelmMatcher also accepts the manager that set Helm's marks, since programs such as Flux use Helm as a library.
func newHelmMatcher(own compare.Ownership) func(compare.Author) bool {
	mark := compare.Finding{Path: fieldpath.MakePathOrDie("metadata", "annotations", helm.ReleaseNameAnnotation)}
	installers := own.Filter(mark, func(a compare.Author) bool { return !strings.HasPrefix(a.Manager, "kubectl") })
	return func(a compare.Author) bool {
		return a.Manager == helm.Owner || slices.ContainsFunc(installers, func(b compare.Author) bool { return a.Manager == b.Manager })
	}
}

// isUndeclared reports whether the server drops a field, because its schema lacks it.
func isUndeclared(schema *openapi.Schema, p fieldpath.Path) bool {
	if len(p) == 0 || p[len(p)-1].FieldName == nil {
		return false
	}
	parent := fields.SchemaAt(schema, p[:len(p)-1])
	declared := parent.Fields()
	return len(declared) > 0 && !parent.AllowsUnknown() && !slices.Contains(declared, *p[len(p)-1].FieldName)
}

// isDefaulted reports whether the chart leaves a value to the server, as with clusterIP: "".
func isDefaulted(f compare.Finding) bool {
	isEmpty := f.Desired.V == "" || object.Equal(f.Desired.V, int64(0)) || compare.HoldsNothing(f.Desired.V)
	return f.Desired.OK && isEmpty
}

// findAtomicAdditions returns the fields that a person added to a value with one owner, such as a selector. In a list
// they look like the server's defaults, so they only count if no other edit explains the new owner.
func findAtomicAdditions(c *comparison, edits []compare.Finding) (added []compare.Finding) {
	if !c.local.Suspect {
		return nil
	}
	isByHand := func(a compare.Author) bool { return c.policy.Rules.IsByHand(a.Manager, a.Operation) }
	for _, f := range compare.Exact(c.desired, c.live, c.schema, c.custom).Findings {
		if !isAddedField(f) || f.Atomic == nil || len(c.ownership.Filter(f, isByHand)) == 0 {
			continue
		}
		isInMap := len(f.Path) == len(f.Atomic)+1
		isExplained := slices.ContainsFunc(edits, func(e compare.Finding) bool { return e.Unit().Equals(f.Atomic) })
		if isInMap || !isExplained {
			f.AtomicUnchanged = true
			added = append(added, f)
		}
	}
	return added
}
