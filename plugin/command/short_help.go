package command

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

const (
	helpAllFlag     = "help-all"
	dailyAnnotation = "tazuna/daily"
	dailyInputFlags = "filename kustomize chart manifest environment image values set prune"
)

// setDaily limits --help to the flags or subcommands of daily use. Spaces separate their names.
func setDaily(cmd *cobra.Command, names string) {
	annotate(cmd, dailyAnnotation, names)
}

// listDaily returns the flags or subcommands that --help shows for a command. An empty list means all.
func listDaily(cmd *cobra.Command) []string {
	if cmd.Flags().Changed(helpAllFlag) {
		return nil
	}
	return strings.Fields(cmd.Annotations[dailyAnnotation])
}

// addHelpAllFlag adds --help-all to a command.
func addHelpAllFlag(cmd *cobra.Command) {
	cmd.Flags().BoolFunc(helpAllFlag, "Show all flags and commands", func(string) error {
		return cmd.Flags().Set("help", "true")
	})
	hideFlags(cmd, helpAllFlag)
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
