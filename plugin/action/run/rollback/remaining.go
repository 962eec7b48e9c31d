package rollback

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ListRemaining returns the objects of an applied plan that a new comparison would write again.
func ListRemaining(applied, again *plan.Plan) (remaining []IrreversibleChange) {
	isSelected := map[object.Ref]bool{}
	for _, o := range applied.Objects {
		isSelected[o.Ref] = true
	}
	for _, o := range again.Objects {
		var paths, managers []string
		for _, d := range o.Differences {
			if d.Verdict != plan.VerdictRelease && d.Verdict != plan.VerdictServer {
				paths = append(paths, strings.TrimPrefix(d.Path, "."))
			}
			for _, a := range d.Authors {
				managers = appendOnce(managers, a.Manager)
			}
		}
		reason := o.Reason
		switch {
		case !isSelected[o.Ref] || o.Op == plan.OpNone || o.Op == plan.OpSkip || o.IsRemovedFromFiles():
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
