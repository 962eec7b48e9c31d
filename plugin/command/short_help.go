package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const helpAllFlag = "help-all"

// listDaily returns the flags or subcommands that --help shows for a command, or nil for all of them.
func listDaily(cmd *cobra.Command) []string {
	const input = "filename kustomize chart manifest environment image values set prune "
	switch {
	case cmd.Flags().Changed(helpAllFlag):
		return nil
	case !cmd.HasParent():
		return strings.Fields("diff plan status logs history build check apply rollback destroy state packages init version")
	case cmd.Parent().HasParent():
		return nil
	}
	return strings.Fields(map[string]string{
		"diff":     input + "against-ref fail-on output summary exit-code",
		"apply":    input + "chart-version create-namespace atomic dry-run plan yes force-conflicts timeout",
		"rollback": "manifest environment to prune dry-run yes interrupt restore-secrets keep-current-secrets force-conflicts",
		"destroy":  "filename manifest environment dry-run yes prune-protected no-hooks timeout",
	}[cmd.Name()])
}

// addHelpAllFlag adds --help-all to a command and to those below it.
func addHelpAllFlag(cmd *cobra.Command) {
	cmd.Flags().BoolFunc(helpAllFlag, "Show all flags and commands", func(string) error {
		return cmd.Flags().Set("help", "true")
	})
	hideFlags(cmd, helpAllFlag)
	for _, sub := range cmd.Commands() {
		addHelpAllFlag(sub)
	}
}

// shortenDescription returns the first paragraph, and the last one with the exit codes.
func shortenDescription(text string) string {
	paragraphs := strings.Split(text, "\n\n")
	return paragraphs[0] + "\n\n" + paragraphs[len(paragraphs)-1]
}

// selectDailyFlags joins the groups, and keeps only the named flags.
func selectDailyFlags(groups []FlagGroup, daily []string) []FlagGroup {
	kept := FlagGroup{Title: "Common flags"}
	for _, group := range groups {
		kept.Flags = append(kept.Flags, slices.DeleteFunc(group.Flags, func(f *pflag.Flag) bool {
			return !slices.Contains(daily, f.Name)
		})...)
	}
	return []FlagGroup{kept}
}
