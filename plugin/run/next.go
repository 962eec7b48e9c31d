package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// findNextCommands returns the commands that show more about a failed run, and that roll it back.
func (r *Run) findNextCommands(ctx context.Context, runErr error) (next NextCommands) {
	isRefused := host.IsRefused(ctx, runErr)
	switch {
	case runErr == nil || ctx.Err() != nil || r.planned.loaded.File.IsBuiltIn:
		return next
	case r.destination != nil && (isRefused || len(r.planned.Plan.Failed()) > 0):
		next.Rollbacks = []string{r.rollbackCommand(r.planned.recordOnly[0], r.findRetryFlags())}
	case !isRefused && !r.options.DryRun:
		for _, manifest := range r.findManifestsToRollBack(ctx) {
			next.Rollbacks = append(next.Rollbacks, r.rollbackCommand(manifest, ""))
		}
	}
	next.Logs = r.inspectCommand("logs", func(o apply.ObjectResult) bool { return o.HasLog })
	if next.Logs == "" {
		next.Status = r.inspectCommand("status", func(o apply.ObjectResult) bool {
			return o.Unready || (o.Outcome == apply.OutcomeFailed && o.Written)
		})
	}
	return next
}

// inspectCommand returns a command for the first object that matches, or "". After --atomic, the Pods that
// failed don't exist any more.
func (r *Run) inspectCommand(verb string, matches func(apply.ObjectResult) bool) string {
	i := slices.IndexFunc(r.outcome.Objects, matches)
	if i < 0 || r.options.Atomic {
		return ""
	}
	ref := r.outcome.Objects[i].Ref
	kind := ref.Kind
	flags := ""
	if r.planned.targets[r.outcome.Objects[i].Manifest].NeedsNamespace && ref.Namespace != "" {
		flags = " -n " + ref.Namespace
	}
	for _, other := range r.planned.Plan.Objects {
		if other.Ref.Kind != ref.Kind || other.Ref.Name != ref.Name {
			continue
		}
		if other.Ref.Group != ref.Group {
			kind = ref.GroupKind().String()
		}
		if other.Ref.Namespace != ref.Namespace && ref.Namespace != "" {
			flags = " -n " + ref.Namespace
		}
	}
	return r.planned.command(verb, r.outcome.Objects[i].Manifest, " "+host.QuoteArgument(strings.ToLower(kind)+"/"+ref.Name)+flags)
}

func (r *Run) rollbackCommand(manifest, flags string) string {
	manager := r.options.Plan.FieldManager
	if manager != plan.DefaultFieldManager {
		flags += " --field-manager " + host.QuoteArgument(manager)
	}
	return r.planned.command("rollback", manifest, flags)
}

// command returns a command for a manifest of this run. It selects the same environment and
// connection. Each of the arguments starts with a space.
func (p *Prepared) command(verb, manifest, arguments string) string {
	t := p.targets[manifest]
	command := fmt.Sprintf("%s %s --manifest %s%s", p.loader.Program, verb, cmp.Or(t.Name, manifest), arguments)
	if t.Qualifier != "" && !t.IsInstallation {
		command += " -e " + host.QuoteArgument(t.Qualifier)
	}
	if t.NeedsNamespace && verb != "logs" && verb != "status" { // their -n is that of the object
		command += " -n " + t.TypedNamespace
	}
	// Without the flag, the command would obey the guards of a tazuna.yaml that this run didn't use.
	_, err := os.Stat(input.DefaultFile)
	if !errors.Is(err, os.ErrNotExist) {
		for _, path := range p.loaded.Source.Files {
			info, err := os.Stat(path)
			if err == nil && (info.IsDir() || info.Mode().IsRegular()) {
				command += " --filename " + host.QuoteArgument(path)
				break
			}
		}
	}
	return command + p.store.ClusterFlags
}
