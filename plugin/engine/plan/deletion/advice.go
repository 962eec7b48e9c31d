package deletion

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// adviseKeeping gives each protected object that has left the files the command that keeps it. In a refusal, that
// command comes before the flag that deletes the object. A rollback has its own advice, which omits --prune.
func adviseKeeping(_ context.Context, c *check) {
	if !c.Policy.AdvisesForget {
		return
	}
	for _, o := range c.plan.Objects {
		if o.Op != plan.OpRefuse || !o.IsRemovedFromFiles() {
			continue
		}
		command := c.findForgetCommand(o.Manifest, o.Ref)
		if command != "" {
			o.Reason = c.addAdvice(o, "to keep it, stop tracking it: "+command)
		}
	}
	for i, l := range c.plan.Leftover {
		if l.Reason == "" && prune.IsProtected(l.Ref()) {
			c.plan.Leftover[i].ForgetCommand = c.findForgetCommand(l.Manifest, l.Ref())
		}
	}
}

// findForgetCommand returns "" unless the manifest has commands, and its record lists the object.
func (c *check) findForgetCommand(manifest string, ref object.Ref) string {
	commands, hasCommands := c.Commands[manifest]
	i := slices.IndexFunc(c.plan.Manifests, func(m plan.Manifest) bool { return m.Name == manifest && m.Record != nil })
	if !hasCommands || i < 0 {
		return ""
	}
	rec := c.plan.Manifests[i].Record
	if _, isRecorded := rec.Find(ref); !isRecorded {
		return ""
	}
	return commands.Forget(rec, ref)
}

// addAdvice returns the reason of a refusal with a further line. Only a missing permission comes before that line.
func (c *check) addAdvice(o *plan.Object, advice string) string {
	permission, rest, hasLines := strings.Cut(o.Reason, "\n")
	namesPermission := o.Remedy == plan.PruneProtected && !prune.IsProtected(o.Ref) && c.hasUnlistedClaims(o)
	if hasLines && namesPermission {
		return permission + "\n" + advice + "\n" + rest
	}
	return advice + "\n" + o.Reason
}
