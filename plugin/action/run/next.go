package run

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// needsAdvice reports whether a run has failed in a way that further commands may help with.
func (conn *connection) needsAdvice(ctx context.Context, err error) bool {
	return err != nil && ctx.Err() == nil && !conn.loaded.File.IsBuiltIn
}

// isResultUnknown reports whether a run has only failed to read its objects or to save its record, so its release may be good.
func isResultUnknown(outcome apply.Result) bool {
	var failures []error
	for _, o := range outcome.Objects {
		if o.Outcome == apply.OutcomeFailed {
			failures = append(failures, o.Err)
		}
	}
	for _, gate := range outcome.Gates {
		failures = append(failures, gate.Err)
	}
	isKnown := func(err error) bool { return !errors.Is(err, wait.ErrUnknown) }
	return len(failures)+len(outcome.Unsaved) > 0 && !slices.ContainsFunc(failures, isKnown)
}

// suggestNext returns the commands that replace outdated Pods, or else one that shows more about the first
// object in trouble.
func (c *comparison) suggestNext(outcome apply.Result) NextCommands {
	if restarts := c.suggestRestarts(outcome); len(restarts) > 0 {
		const note = "The failing Pods are older than their restored settings. Replace them, and run the same command again."
		return NextCommands{Restarts: restarts, Notes: []string{note}}
	}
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
	return c.conn.targets[o.Manifest].ObjectCommand(verb, kind, ref.Namespace, ref.Name)
}

func (all targets) newFormatter(fieldManager string) rollback.Formatter {
	return rollback.Formatter{FindTarget: func(name string) targeting.Target { return all[name] }, FieldManager: fieldManager}
}

// suggestRestarts returns the commands that replace the Pods which have missed their restored settings. It returns
// none if the run has also failed for another reason.
func (c *comparison) suggestRestarts(outcome apply.Result) (commands []string) {
	for _, o := range outcome.Objects {
		switch {
		case o.Outcome != apply.OutcomeFailed:
		case o.Restart == nil || len(outcome.Gates) > 0:
			return nil
		default:
			commands = append(commands, c.Plan.Commands.Kubectl(o.Restart...))
		}
	}
	return commands
}
