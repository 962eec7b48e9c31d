package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// maxConflictsNamed limits the fields in the description of a refusal.
const maxConflictsNamed = 5

// Remedy is a flag with which the user allows a refused operation.
type Remedy string

// The remedies of refusals.
const (
	ForceConflicts  Remedy = "--force-conflicts"
	Recreate        Remedy = "--recreate"
	RemoveAdded     Remedy = "--remove-added"
	Adopt           Remedy = "--adopt"
	Prune           Remedy = "--prune"
	PruneProtected  Remedy = "--prune-protected"
	PruneDependents Remedy = "--prune-dependents"
	ChangeNamespace Remedy = "--change-namespace"
	AllowEmptyFiles Remedy = "--allow-empty-files"
)

// RefuseUnless refuses the object, and notes the flag that would allow its operation.
func (o *Object) RefuseUnless(remedy Remedy, reason string) {
	o.SetOp(OpRefuse, reason)
	o.Remedy = remedy
}

// IsRefusal reports whether the operation leaves an object unwritten because of a conflict, a guard
// or the server.
func (op Op) IsRefusal() bool { return op == OpRefuse || op == OpBlocked }

// HasConflict reports whether the plan refuses the object because other managers own its changed fields.
func (o *Object) HasConflict() bool { return o.Op == OpRefuse && o.Reason == "" }

// DescribeConflicts explains a refusal by its conflicts. It names the fields and their owners, and
// --adopt if that flag resolves them. It contains no values, and is empty without conflicts.
func DescribeConflicts(list []Difference) string {
	owners := ListConflicts(list)
	if owners == "" {
		return ""
	}
	tools := OwnersToAdopt(list)
	if len(tools) > 0 {
		separator := ": "
		if countConflicts(list) > 1 {
			separator = "\n"
		}
		owners += separator + cmp.Or(AdviseOnArgo(tools), "use --adopt to take over the fields that "+strings.Join(tools, " and ")+" applied server-side")
	}
	return "conflict" + owners
}

// AdviseOnArgo returns the steps for a conflict with Argo CD. It is empty if the results of OwnersToAdopt lack it.
func AdviseOnArgo(tools []string) string {
	if !slices.Contains(tools, kinds.ArgoManager) {
		return ""
	}
	return "to leave Argo CD, annotate its Application with " + kinds.ArgoSkipAnnotation + "=true, and then use --adopt"
}

func countConflicts(list []Difference) (count int) {
	for _, d := range list {
		if d.Verdict == VerdictConflict {
			count++
		}
	}
	return count
}

// ListConflicts returns the end of a sentence that names the conflicting fields with their managers.
func ListConflicts(list []Difference) string {
	var fields []string
	for _, d := range list {
		if d.Verdict != VerdictConflict {
			continue
		}
		managers := make([]string, 0, len(d.Authors))
		for _, a := range d.Authors {
			managers = append(managers, strconv.Quote(a.Manager))
		}
		fields = append(fields, strings.TrimPrefix(d.Path, ".")+" is owned by "+strings.Join(managers, ", "))
	}
	more := len(fields) - maxConflictsNamed
	switch {
	case len(fields) == 0:
		return ""
	case len(fields) == 1:
		return " (" + fields[0] + ")"
	case more > 1:
		fields = append(fields[:maxConflictsNamed], fmt.Sprintf("and %d more", more))
	}
	return ":\n" + strings.Join(fields, "\n")
}

// DescribeRefusal explains why the plan refuses the object.
func (o *Object) DescribeRefusal() string {
	if o.Reason != "" {
		return o.Reason
	}
	return DescribeConflicts(o.Differences)
}

// Hold refuses a change because it depends on the refused object By.
type Hold struct {
	By     *Object
	Reason string
}

// FindObstacle returns the object whose own refusal holds this one back, or else the object itself.
func (o *Object) FindObstacle() *Object { return cmp.Or(o.heldBackBy, o) }

// HoldBack refuses the object.
func (o *Object) HoldBack(h Hold) {
	o.SetOp(OpRefuse, h.Reason)
	o.heldBackBy = h.By.FindObstacle()
}
