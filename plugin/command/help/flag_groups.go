package help

import (
	"cmp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxUngroupedFlags is the number of flags that a user can scan without titles.
const maxUngroupedFlags = 8

// FlagGroup is a section of a command's help.
type FlagGroup struct {
	Title string
	Flags []*pflag.Flag
}

// GroupFlags returns the visible flags of a command, without the global ones. A command
// with few flags has one group.
func GroupFlags(cmd *cobra.Command) (groups []FlagGroup) {
	local := cmd.LocalNonPersistentFlags()
	visible := slice.Filter(ListVisibleFlags(cmd.Flags()), func(f *pflag.Flag) bool { return local.Lookup(f.Name) != nil })
	for _, group := range flags.ListGroups() {
		members := slice.Filter(visible, func(f *pflag.Flag) bool {
			return cmp.Or(flags.FindGroup(f), flags.Common) == group // cobra's own flags have none
		})
		if len(members) > 0 {
			groups = append(groups, FlagGroup{Title: string(group), Flags: members})
		}
	}
	if len(visible) > 0 && len(visible) <= maxUngroupedFlags {
		return []FlagGroup{{Title: "Flags", Flags: joinGroups(groups)}}
	}
	return groups
}

func joinGroups(groups []FlagGroup) (all []*pflag.Flag) {
	for _, group := range groups {
		all = append(all, group.Flags...)
	}
	return all
}

// ListVisibleFlags returns the flags that a help lists.
func ListVisibleFlags(set *pflag.FlagSet) (visible []*pflag.Flag) {
	set.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" {
			visible = append(visible, f)
		}
	})
	return visible
}
