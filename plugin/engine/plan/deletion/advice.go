package deletion

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
)

// adviseKeeping gives each protected object that has left the files the command that keeps it. In a refusal, that
// command comes before the flag that deletes the object. A rollback has its own advice, which omits --prune.
func adviseKeeping(_ context.Context, c *check) {
	if c.NewForgetCommand == nil || c.Policy.Restores {
		return
	}
	for _, o := range c.plan.Objects {
		if o.Op == plan.OpRefuse && o.IsRemovedFromFiles() && c.isRecorded(o.Ref) {
			o.Reason = fmt.Sprintf("to keep it, stop tracking it: %s\n%s", c.NewForgetCommand(o.Manifest, o.Ref), o.Reason)
		}
	}
	for i, l := range c.plan.Leftover {
		if l.Reason == "" && prune.IsProtected(l.Ref()) && c.isRecorded(l.Ref()) {
			c.plan.Leftover[i].ForgetCommand = c.NewForgetCommand(l.Manifest, l.Ref())
		}
	}
}
