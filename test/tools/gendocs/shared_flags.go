package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/help"
)

const (
	// sharedName is the page of the shared flags. Its capital letter sets it apart from the pages of commands.
	sharedName = "FLAGS.md"
	// minSharers is the number of commands from which a flag is shared.
	minSharers = 2
)

// sharedFlags has the flags that several commands describe alike, by their names. If a name has several descriptions,
// only the most frequent one is shared.
type sharedFlags map[string]*pflag.Flag

func findSharedFlags(root *cobra.Command) sharedFlags {
	shared := sharedFlags{}
	counts := map[string]int{}
	walk(root, func(c *cobra.Command) {
		for _, group := range help.GroupFlags(c) {
			for _, f := range group.Flags {
				row := flagRow(f)
				counts[row]++
				best, hasBest := shared[f.Name]
				isMostFrequent := !hasBest || counts[row] > counts[flagRow(best)]
				if counts[row] >= minSharers && isMostFrequent {
					shared[f.Name] = f
				}
			}
		}
	})
	return shared
}

func (s sharedFlags) has(f *pflag.Flag) bool {
	shared, found := s[f.Name]
	return found && flagRow(shared) == flagRow(f)
}

// page returns the page that describes the shared flags, in the groups of the help.
func (s sharedFlags) page(root *cobra.Command) string {
	users := listUsers(root)
	rows := map[flags.Group][]string{}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		group := findGroup(s[name])
		rows[group] = append(rows[group], flagRow(s[name])+" "+nameUsers(users[name])+" |\n")
	}
	var b strings.Builder
	fmt.Fprintf(&b, "# Shared flags\n\nSeveral [commands](%s) have these flags. In the last column, \"state …\" stands for several subcommands of `state`.\n", indexName)
	fmt.Fprintf(&b, "If a command gives a flag other values or another meaning, its own page describes that.\n")
	fmt.Fprintf(&b, "A *manifest* is a named set of objects, like a Helm release. Its *record* is the list of those objects that the plugin stores in the cluster.\n")
	fmt.Fprintf(&b, "[Warnings and notes](../reference/findings.md) explains the values of `--fail-on`.\n")
	fmt.Fprintf(&b, "Every command also accepts [kubectl's flags](%s#flags-of-every-command), such as `--context` and `-n`.\n", indexName)
	for _, group := range flags.ListGroups() {
		if len(rows[group]) > 0 {
			fmt.Fprintf(&b, "\n## %s\n\n| flag | value | default | meaning | commands |\n|---|---|---|---|---|\n", group)
			b.WriteString(strings.Join(rows[group], ""))
		}
	}
	return b.String()
}

// listUsers returns the commands that have each flag, by their paths below the root.
func listUsers(root *cobra.Command) map[string][]string {
	users := map[string][]string{}
	walk(root, func(c *cobra.Command) {
		for _, group := range help.GroupFlags(c) {
			for _, f := range group.Flags {
				users[f.Name] = append(users[f.Name], strings.TrimPrefix(c.CommandPath(), root.CommandPath()+" "))
			}
		}
	})
	return users
}

// nameUsers joins the subcommands of one command, as in "state …".
func nameUsers(paths []string) string {
	var parents []string
	below := map[string][]string{}
	for _, path := range paths {
		parent, _, _ := strings.Cut(path, " ")
		parents = append(parents, parent)
		below[parent] = append(below[parent], path)
	}
	var names []string
	for _, parent := range slices.Compact(parents) {
		if len(below[parent]) == 1 {
			names = append(names, below[parent][0])
		} else {
			names = append(names, parent+" …")
		}
	}
	return strings.Join(names, ", ")
}

// describeGroup returns a table with a command's own flags, and a line that names its shared ones.
func (s sharedFlags) describeGroup(all []*pflag.Flag) string {
	var own []*pflag.Flag
	var links []string
	for _, f := range all {
		if !s.has(f) {
			own = append(own, f)
			continue
		}
		anchor := strings.ReplaceAll(strings.ToLower(string(findGroup(s[f.Name]))), " ", "-")
		links = append(links, fmt.Sprintf("[%s](%s#%s)", flagName(f), sharedName, anchor))
	}
	var text string
	if len(own) > 0 {
		text += "\n" + flagTable(own)
	}
	if len(links) > 0 {
		text += "\nShared flags: " + strings.Join(links, " · ") + "\n"
	}
	return text
}

func findGroup(f *pflag.Flag) flags.Group { return cmp.Or(flags.FindGroup(f), flags.Common) }
