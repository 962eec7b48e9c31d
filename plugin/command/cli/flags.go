package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// AddYesFlag adds --yes.
func AddYesFlag(cmd *cobra.Command, yes *bool) {
	flags.For(cmd).BoolVarP(yes, "yes", "y", false, "Don't ask for confirmation",
		flags.Common, flags.NotInUndo, flags.InShortHelp("apply", "rollback", "destroy"))
}

// AddFieldManagerFlag adds --field-manager.
func AddFieldManagerFlag(cmd *cobra.Command, manager *string) {
	flags.For(cmd).StringVar(manager, "field-manager", plan.DefaultFieldManager, "Field manager for server-side apply",
		flags.Changes, flags.NotInHelmDiff, flags.SavedInPlan, flags.KeptInUndo)
}

// AddDryRunFlag adds --dry-run. Without a value it means client, unless the command always makes a dry run.
func AddDryRunFlag(cmd *cobra.Command, mode *string, initial, usage string) {
	flags.For(cmd).StringVar(mode, "dry-run", initial, usage,
		flags.Common, flags.NotInPlan, flags.NotInUndo, flags.InShortHelp("apply", "rollback", "destroy"))
	cmd.Flag("dry-run").NoOptDefVal = strings.Replace(initial, "none", "client", 1)
}

// joinDryRun turns "--dry-run server" into one argument, since pflag only reads an optional value after "=".
func joinDryRun(args []string) (joined []string) {
	for i, arg := range args {
		if i > 0 && args[i-1] == "--dry-run" && slices.Contains([]string{"none", "client", "server"}, arg) {
			joined[len(joined)-1] += "=" + arg
		} else {
			joined = append(joined, arg)
		}
	}
	return append([]string{}, joined...) // for nil, cobra would read os.Args
}

// terraformFlags would be read as a letter with a value: -no-color as the namespace "o-color".
var terraformFlags = []string{
	"-auto-approve", "-chdir", "-destroy", "-detailed-exitcode", "-input", "-json", "-lock", "-lock-timeout", "-no-color", "-out",
	"-parallelism", "-refresh", "-replace", "-target", "-var", "-var-file",
}

// addSecondDash turns the flags of terraform into long flags, which work or get an answer.
func addSecondDash(args []string) []string {
	args = slices.Clone(args)
	for i, arg := range args {
		name, _, _ := strings.Cut(arg, "=")
		if slices.Contains(terraformFlags, name) {
			args[i] = "-" + arg
		}
	}
	return args
}
