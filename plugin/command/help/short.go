package help

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	helpAllFlag         = "help-all"
	shortHelpAnnotation = "tazuna/short-help"
)

// Shorten limits --help to these subcommands, and to the flags that declare flags.InShortHelp for the command.
func Shorten(cmd *cobra.Command, subcommands ...string) {
	cli.Annotate(cmd, shortHelpAnnotation, strings.Join(subcommands, " "))
}

// isHelpShort reports whether the help leaves out rare flags and subcommands.
func isHelpShort(cmd *cobra.Command) bool {
	_, hasShortHelp := cmd.Annotations[shortHelpAnnotation]
	return hasShortHelp && !cmd.Flags().Changed(helpAllFlag)
}

// isListed reports whether the help of a command lists one of its subcommands.
func isListed(sub *cobra.Command) bool {
	daily := strings.Fields(sub.Parent().Annotations[shortHelpAnnotation])
	return !isHelpShort(sub.Parent()) || slices.Contains(daily, sub.Name())
}

// AddAllFlag adds --help-all to a command.
func AddAllFlag(cmd *cobra.Command) {
	cmd.Flags().BoolFunc(helpAllFlag, "Show all flags and commands", func(string) error {
		return cmd.Flags().Set("help", "true")
	})
	flags.Declare(cmd.Flags().Lookup(helpAllFlag), flags.Hidden, flags.NotInPlan, flags.NotInUndo)
}

// shortenDescription returns the first paragraph, and the last one with the exit codes.
func shortenDescription(text string) string {
	paragraphs := strings.Split(text, "\n\n")
	return paragraphs[0] + "\n\n" + paragraphs[len(paragraphs)-1]
}

// selectDailyFlags joins the groups, and keeps only the flags for the short help of a command.
func selectDailyFlags(groups []FlagGroup, command string) []FlagGroup {
	daily := slice.Filter(joinGroups(groups), func(f *pflag.Flag) bool { return flags.IsInShortHelp(f, command) })
	for i, f := range daily {
		daily[i] = flags.Shorten(f)
	}
	return []FlagGroup{{Title: string(flags.Common), Flags: daily}}
}
