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
type sharedFlags map[string]*sharedFlag

type sharedFlag struct {
	flag *pflag.Flag
	// families has the first word of the commands with a flag of this name, such as "state" for "state list".
	families []string
}

// section returns the title below which the flag is described. Most readers can skip the flags of a single family.
func (s *sharedFlag) section() string {
	if len(s.families) == 1 {
		return "Only for the " + s.families[0] + " commands"
	}
	return string(cmp.Or(flags.FindGroup(s.flag), flags.Common))
}

func findSharedFlags(root *cobra.Command) sharedFlags {
	shared := sharedFlags{}
	counts := map[string]int{}
	families := map[string][]string{}
	walk(root, func(c *cobra.Command) {
		family, _, _ := strings.Cut(strings.TrimPrefix(c.CommandPath(), root.CommandPath()+" "), " ")
		for _, group := range help.GroupFlags(c) {
			for _, f := range group.Flags {
				row := flagRow(f)
				counts[row]++
				families[f.Name] = append(families[f.Name], family)
				best, hasBest := shared[f.Name]
				isMostFrequent := !hasBest || counts[row] > counts[flagRow(best.flag)]
				if counts[row] >= minSharers && isMostFrequent {
					shared[f.Name] = &sharedFlag{flag: f}
				}
			}
		}
	})
	for name, s := range shared {
		s.families = slices.Compact(families[name])
	}
	return shared
}

func (s sharedFlags) has(f *pflag.Flag) bool {
	shared, found := s[f.Name]
	return found && flagRow(shared.flag) == flagRow(f)
}

// page returns the page that describes the shared flags. The groups of the help come first.
func (s sharedFlags) page() string {
	sections := map[string][]*pflag.Flag{}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		title := s[name].section()
		sections[title] = append(sections[title], s[name].flag)
	}
	var titles []string
	for _, group := range flags.ListGroups() {
		titles = append(titles, string(group))
	}
	titles = append(titles, slices.Sorted(maps.Keys(sections))...)

	var b strings.Builder
	b.WriteString(sharedIntroduction)
	for _, title := range titles {
		if len(sections[title]) > 0 {
			fmt.Fprintf(&b, "\n## %s\n\n%s%s", title, introduceSection(title), flagTable(sections[title]))
			delete(sections, title)
		}
	}
	return b.String()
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
		anchor := strings.ReplaceAll(strings.ToLower(s[f.Name].section()), " ", "-")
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
