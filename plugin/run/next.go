package run

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// needsAdvice reports whether a run has failed in a way that further commands may help with.
func (conn *connection) needsAdvice(ctx context.Context, err error) bool {
	return err != nil && ctx.Err() == nil && !conn.loaded.File.IsBuiltIn
}

// suggestInspection returns a command that shows more about the first object in trouble.
func (c *comparison) suggestInspection(outcome apply.Result) NextCommands {
	recorded := slice.Reject(outcome.Objects, func(o apply.ObjectResult) bool { return o.IsOutside })
	for _, o := range recorded {
		if o.HasLog {
			return NextCommands{Logs: c.inspectCommand("logs", o)}
		}
	}
	for _, o := range recorded {
		if o.Unready || (o.Outcome == apply.OutcomeFailed && o.Written) {
			return NextCommands{Status: c.inspectCommand("status", o)}
		}
	}
	return NextCommands{}
}

// inspectCommand returns a command for one object. It names the group only if it is needed.
func (c *comparison) inspectCommand(verb string, o apply.ObjectResult) string {
	ref := o.Ref
	kind := ref.Kind
	for _, other := range c.Plan.Objects {
		if other.Ref.Kind == ref.Kind && other.Ref.Name == ref.Name && other.Ref.Group != ref.Group {
			kind = ref.GroupKind().String()
		}
	}
	return c.targets[o.Manifest].ObjectCommand(verb, kind, ref.Namespace, ref.Name).String()
}

func (c *comparison) listRollbackCommands(manifests []string, flags ...string) []string {
	manager := c.result.Planner.FieldManager
	if manager != plan.DefaultFieldManager {
		flags = append(flags, "--field-manager", manager)
	}
	var all []target.Target
	for _, name := range manifests {
		all = append(all, c.targets[name])
	}
	return target.JoinCommands(all, "rollback", flags...)
}
