package foreign

import (
	"cmp"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

// foreignLine is a command line that may have the commands, flags and arguments of another tool.
type foreignLine struct {
	// cmd is our command for the line. renamed answers the words of another tool that lead to it.
	cmd       *cobra.Command
	renamed   []string
	arguments []string
	flags     []typedFlag
	// tool is the name of the other tool, if the line begins with it.
	tool string
	// setsImage is set for kubectl set image.
	setsImage bool
	// isHelmDiff is set for a line of the plugin helm-diff.
	isHelmDiff bool
}

// typedFlag is a flag as the user has spelled it, with its dashes.
type typedFlag struct {
	name, value string
	hasValue    bool
}

// longName returns the name for the table of habits.
func (f typedFlag) longName() string { return "--" + strings.TrimLeft(f.name, "-") }

func (f typedFlag) failsOnChanges() bool {
	return f.name == "--diff-exit-status" || f.name == "--detailed-exitcode"
}

func (f typedFlag) keepsDependents() bool {
	return f.name == "--cascade" && (f.value == "orphan" || f.value == "false")
}

// parseForeignLine returns false unless the words lead to one of our commands.
func parseForeignLine(root *cobra.Command, words []string) (foreignLine, bool) {
	line, isCommand := parseWords(foreignLine{cmd: root, isHelmDiff: true}, words)
	if isCommand && line.cmd.Name() == "diff" && len(line.arguments) == 3 && line.arguments[0] == "upgrade" {
		line.renamed = append(line.renamed, "diff upgrade: use diff --from helm")
		line.arguments = line.arguments[1:]
		return line, true
	}
	return parseWords(foreignLine{cmd: root}, words)
}

// parseWords adds the words to a line that only has the root command. line.isHelmDiff decides which flags take a value.
func parseWords(line foreignLine, words []string) (foreignLine, bool) {
	for len(words) > 0 {
		word := words[0]
		words = words[1:]
		switch {
		case word == "--":
			return line, false
		case len(word) > 1 && word[0] == '-':
			f := splitFlag(word)
			if !f.hasValue && len(words) > 0 && line.takesValue(f, words[0]) {
				f.value = words[0]
				f.hasValue = true
				words = words[1:]
			}
			line.flags = append(line.flags, f)
		case !line.cmd.HasParent() && line.tool == "" && isTool(word):
			line.tool = word
			line.renamed = append(line.renamed, word+": remove it, because the plugin runs no line of another tool")
		case !line.cmd.HasParent() && word == "set" && len(words) > 0 && words[0] == "image":
			line.setsImage = line.enter("diff")
			words = words[1:]
		case word == "app-change" && len(words) > 0 && (words[0] == "list" || words[0] == "ls") && line.enter(word):
			words = words[1:]
		case !cli.IsGroup(line.cmd):
			line.arguments = append(line.arguments, word)
		case !line.enter(word):
			return line, false
		}
	}
	return line, !cli.IsGroup(line.cmd)
}

func isTool(word string) bool { return word == "helm" || word == "kubectl" || word == "kapp" }

// enter moves to a subcommand, and reports whether the word means one. For "get", that depends on the next word.
func (l *foreignLine) enter(word string) bool {
	name := word
	if !hasCommandOrFlag(l.cmd, word) {
		name, _ = findHabit(l.cmd, word)
		l.renamed = append(l.renamed, word+": use "+name)
	}
	sub, _, err := l.cmd.Find(strings.Fields(name))
	l.cmd = sub
	return err == nil && name != "" && word != "get"
}

func splitFlag(word string) typedFlag {
	const letterEnd = len("-f")
	if !strings.HasPrefix(word, "--") && len(word) > letterEnd {
		return typedFlag{name: word[:letterEnd], value: strings.TrimPrefix(word[letterEnd:], "="), hasValue: true}
	}
	name, value, hasValue := strings.Cut(word, "=")
	return typedFlag{name, value, hasValue}
}

// takesValue reports whether the next word belongs to a flag. An unknown flag takes it, since it may be a secret.
func (l foreignLine) takesValue(f typedFlag, next string) bool {
	cmd := l.cmd
	ofHelmDiff, isOfHelmDiff := findHelmDiffFlag(f.name)
	equivalent, advice := findHabit(cmd, f.longName())
	ours := findFlag(cmd, f.name)
	switch {
	case l.isHelmDiff && isOfHelmDiff:
		return ofHelmDiff.takesValue
	case l.canMeanAllReleases(f):
		return !strings.HasPrefix(next, "-")
	case f.name == "--color": // other tools have a switch of that name
		return slices.Contains([]string{"auto", "always", "never"}, next)
	case ours != nil:
		return ours.NoOptDefVal == ""
	case slices.Contains(strings.Fields(foreignSwitches), f.longName()):
		return false
	case equivalent != "":
		return findFlag(cmd, equivalent).NoOptDefVal == ""
	case f.name == "--server-side":
		return slices.Contains([]string{"true", "false", "auto"}, next)
	case advice != "":
		return slices.Contains(strings.Fields(foreignValueFlags), f.longName())
	}
	return !strings.HasPrefix(next, "--")
}

// canMeanAllReleases reports whether a flag may be the switch of helm list -a. With a value, it names an app of kapp.
func (l foreignLine) canMeanAllReleases(f typedFlag) bool {
	return f.name == "-a" && l.cmd.Name() == "status"
}

// findFlag returns our flag for a name with its dashes, or nil.
func findFlag(cmd *cobra.Command, name string) *pflag.Flag {
	if long, isLong := strings.CutPrefix(name, "--"); isLong {
		return cmd.Flag(long)
	}
	return cmp.Or(cmd.Flags().ShorthandLookup(name[1:]), cmd.Root().PersistentFlags().ShorthandLookup(name[1:]))
}

// hasChartArgument reports whether the arguments are Helm's NAME CHART, or only the path of a chart.
func (l foreignLine) hasChartArgument() bool {
	chart := l.cmd.Flag("chart")
	if chart == nil || chart.Hidden || l.setsImage || l.tool == "kubectl" || l.cmd.Name() == "destroy" || l.hasFlag("--chart", "--kustomize", "-k", "--filename") {
		return false
	}
	if len(l.arguments) == 1 {
		return len(l.renamed) > 0 && strings.ContainsAny(l.arguments[0], "./")
	}
	if len(l.arguments) != 2 {
		return false
	}
	last := l.arguments[1]
	if mayBeChart(last) || l.hasFlag("--repo") {
		return true
	}
	_, err := os.Stat(last) // a shell expands -f *.yaml to arguments that exist
	return err != nil && len(l.renamed) > 0
}

func (l foreignLine) hasFlag(names ...string) bool {
	return slices.ContainsFunc(l.flags, func(f typedFlag) bool { return slices.Contains(names, f.name) })
}
