package rollback

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// isEdit reports whether a difference is a change by others in a field that the rollback of an object hasn't written.
func isEdit(d plan.Difference, written *plan.Object) bool {
	isRelated := func(other plan.Difference) bool { return fields.AreRelated(d.At, other.At) }
	return d.Verdict == plan.VerdictDrift && !slices.ContainsFunc(written.Differences, isRelated)
}

// ListRemaining returns the objects of an applied plan that a new comparison would write again. With keepsEdits, only the
// fields that the rollback has written count.
func ListRemaining(applied, again *plan.Plan, keepsEdits bool) (remaining []IrreversibleChange) {
	selected := indexObjects(applied)
	for _, o := range again.Objects {
		var paths, managers []string
		if selected[o.Ref] == nil {
			continue
		}
		for _, d := range o.Differences {
			if keepsEdits && isEdit(d, selected[o.Ref]) {
				continue
			}
			if d.Verdict != plan.VerdictRelease && d.Verdict != plan.VerdictServer {
				paths = append(paths, strings.TrimPrefix(d.Path, "."))
			}
			for _, a := range d.Authors {
				managers = appendOnce(managers, a.Manager)
			}
		}
		reason := o.Reason
		switch {
		case o.Op == plan.OpNone || o.Op == plan.OpSkip || o.IsRemovedFromFiles():
			continue
		case o.Err != nil:
			reason = o.Err.Error()
		case o.Op == plan.OpCreate:
			reason = "it is missing"
		case len(managers) > 0 && len(paths) > 0:
			reason = fmt.Sprintf("%s has changed %s", wording.List(managers, maxNames), wording.List(paths, maxNames))
		case len(paths) > 0:
			reason = "it still differs in " + wording.List(paths, maxNames)
		}
		if reason != "" {
			remaining = append(remaining, IrreversibleChange{o.Ref, o.Scrub(reason)})
		}
	}
	return remaining
}
