package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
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

// inspectCommand returns a command for one object. It names the group and the namespace only if they are needed.
func (c *comparison) inspectCommand(verb string, o apply.ObjectResult) string {
	ref := o.Ref
	kind := ref.Kind
	needsNamespace := c.targets[o.Manifest].NeedsNamespace
	for _, other := range c.Plan.Objects {
		if other.Ref.Kind != ref.Kind || other.Ref.Name != ref.Name {
			continue
		}
		if other.Ref.Group != ref.Group {
			kind = ref.GroupKind().String()
		}
		if other.Ref.Namespace != ref.Namespace {
			needsNamespace = true
		}
	}
	arguments := " " + host.QuoteArgument(strings.ToLower(kind)+"/"+ref.Name)
	if needsNamespace && ref.Namespace != "" {
		arguments += " -n " + ref.Namespace
	}
	return c.command(verb, o.Manifest, arguments)
}

func (c *comparison) rollbackCommand(manifest, flags string) string {
	manager := c.result.Planner.FieldManager
	if manager != plan.DefaultFieldManager {
		flags += " --field-manager " + host.QuoteArgument(manager)
	}
	return c.command("rollback", manifest, flags)
}

// command returns a command for a manifest of this run. It selects the same environment and
// connection. Each of the arguments starts with a space.
func (conn *connection) command(verb, manifest, arguments string) string {
	t := conn.targets[manifest]
	command := fmt.Sprintf("%s %s --manifest %s%s", conn.loader.Program, verb, cmp.Or(t.Name, manifest), arguments)
	if t.Qualifier != "" && !t.IsInstallation {
		command += " -e " + host.QuoteArgument(t.Qualifier)
	}
	if t.NeedsNamespace && verb != "logs" && verb != "status" { // their -n is that of the object
		command += " -n " + t.TypedNamespace
	}
	// Without the flag, the command would obey the guards of a tazuna.yaml that this run didn't use.
	_, err := os.Stat(input.DefaultFile)
	if !errors.Is(err, os.ErrNotExist) {
		for _, path := range conn.loaded.Source.Files {
			info, err := os.Stat(path)
			if err == nil && (info.IsDir() || info.Mode().IsRegular()) {
				command += " --filename " + host.QuoteArgument(path)
				break
			}
		}
	}
	return command + conn.store.ClusterFlags
}
