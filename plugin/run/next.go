package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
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
	return c.conn.targets[o.Manifest].ObjectCommand(verb, kind, ref.Namespace, ref.Name).String()
}

// formatRollbacks returns the command lines. A command needs several if different flags select its manifests.
func (all targets) formatRollbacks(fieldManager string, commands ...rollback.Command) (lines []string) {
	for _, c := range commands {
		if fieldManager != plan.DefaultFieldManager {
			c.Flags = append(slices.Clip(c.Flags), "--field-manager", fieldManager)
		}
		var selected []target.Target
		for _, name := range c.Manifests {
			selected = append(selected, all[name])
		}
		lines = append(lines, target.JoinCommands(selected, "rollback", c.Flags...)...)
	}
	return lines
}
