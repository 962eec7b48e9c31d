package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// suggestNext ends the error of a failed run with the commands that show more, and that roll it back.
func (r *Run) suggestNext(ctx context.Context, failure error) error {
	if failure == nil || ctx.Err() != nil || r.options.DryRun || r.planned.loaded.source.Generated != nil {
		return failure
	}
	var lines []string
	if !isRefused(ctx, failure) {
		for _, manifest := range r.findManifestsToRollBack(ctx) {
			lines = append(lines, "Next: "+r.rollbackCommand(manifest))
		}
	}
	switch label, command := r.inspectCommand(); {
	case command != "" && len(lines) > 0:
		lines = slices.Insert(lines, 0, label+": "+command)
	case command != "":
		lines = []string{"Next: " + command}
	case len(lines) == 0 && r.options.CausesShown && r.ended != nil && r.ended.Verdict != apply.VerdictDone:
		lines = []string{"Next: fix the cause above, then run the same command again"}
	case len(lines) == 0:
		return failure
	}
	return fmt.Errorf("%w\n%s", failure, strings.Join(lines, "\n"))
}

// inspectCommand returns the command for the first object with a log, or else for the first one that
// didn't become ready. After --atomic, the Pods that failed don't exist any more.
func (r *Run) inspectCommand() (label, command string) {
	label, verb := "Logs", "logs"
	i := slices.IndexFunc(r.results, func(o apply.ObjectResult) bool { return o.HasLog })
	if i < 0 {
		label, verb = "Status", "status"
		i = slices.IndexFunc(r.results, func(o apply.ObjectResult) bool { return o.Unready || o.Outcome == apply.OutcomeFailed && o.Written })
	}
	if i < 0 || r.options.Atomic {
		return "", ""
	}
	ref := r.results[i].Ref
	kind, flags := ref.Kind, ""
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
	return label, r.command(verb, r.results[i].Manifest, " "+QuoteArgument(strings.ToLower(kind)+"/"+ref.Name)+flags)
}

func (r *Run) rollbackCommand(manifest string) string {
	flags := ""
	if manager := r.options.Plan.Policy.FieldManager; manager != plan.DefaultFieldManager {
		flags = " --field-manager " + QuoteArgument(manager)
	}
	return r.command("rollback", manifest, flags)
}

// command returns a command for a manifest of this run. It selects the same environment and
// connection. Each of the arguments starts with a space.
func (r *Run) command(verb, manifest, arguments string) string {
	command := fmt.Sprintf("%s %s --manifest %s%s", r.host.Program, verb, manifest, arguments)
	if environment := r.planned.records[manifest].Environment; environment != "" {
		command += " -e " + QuoteArgument(environment)
	}
	// Without the flag, the command would obey the guards of a tazuna.yaml that this run didn't use.
	if _, err := os.Stat(DefaultFile); !errors.Is(err, os.ErrNotExist) {
		for _, path := range r.options.Source.Files {
			if info, err := os.Stat(path); err == nil && (info.IsDir() || info.Mode().IsRegular()) {
				command += " --filename " + QuoteArgument(path)
				break
			}
		}
	}
	return command + r.planned.store.ClusterFlags
}

// QuoteArgument returns a value as a shell reads it.
func QuoteArgument(value string) string {
	needsQuotes := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_./:@", r)
	}
	if !strings.ContainsFunc(value, needsQuotes) {
		return value
	}
	return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
}
