package foreign

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// RefuseUnknownCommand is the argument check of a group of commands. Its error suggests a command.
func RefuseUnknownCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if !cmd.HasParent() && len(args) > 1 && isTool(args[0]) {
		args = args[1:]
	}
	var known []string
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			known = append(known, sub.Name())
		}
	}
	twoWords := strings.Join(args[:min(len(args), 2)], "/")
	hint := cmp.Or(answerHabit(cmd, twoWords), answerHabit(cmd, args[0]), guessBySpelling(args[0], known), "; known: "+strings.Join(known, ", "))
	return fmt.Errorf("unknown command %q for %q%s", args[0], cmd.CommandPath(), hint)
}

// suggestFlag adds the nearest flag to an error about an unknown one.
func suggestFlag(cmd *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return err
	}
	words := cmd.Flags().Args()
	if cli.IsGroup(cmd) && len(words) > 0 {
		return RefuseUnknownCommand(cmd, words) // the flag belongs to that command
	}
	name := unknown.GetSpecifiedName()
	answer := answerHabit(cmd, "--"+name)
	if answer != "" {
		return fmt.Errorf("%w%s", err, answer)
	}
	return fmt.Errorf("%w%s", err, guessFlag(cmd, name))
}

func guessFlag(cmd *cobra.Command, name string) string {
	var known []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && len(name) > 2 {
			known = append(known, "--"+f.Name)
		}
	})
	return guessBySpelling("--"+name, known)
}

// minLooseGuessLength is the length from which a name may differ in two letters.
const minLooseGuessLength = 8

// guessBySpelling suggests a command or flag that a word misspells or abbreviates.
func guessBySpelling(word string, known []string) string {
	known = withoutDeleting(word, known)
	letters := len(strings.TrimLeft(word, "-"))
	for _, isClose := range []func(name string) bool{
		func(name string) bool { return letters > 2 && isSlip(strings.ToLower(word), name) },
		func(name string) bool { return letters > 3 && strings.HasPrefix(name, word) },
		func(name string) bool {
			return letters >= minLooseGuessLength && wording.Correct(word, []string{name}) != ""
		},
	} {
		i := slices.IndexFunc(known, isClose)
		if i >= 0 {
			return fmt.Sprintf("%s %q?", wording.Suggestion, known[i])
		}
	}
	return ""
}

// withoutDeleting removes the commands and flags that delete something, unless the word is a slip of
// one letter. A word that only looks similar, such as "history" and "destroy", may mean to read.
func withoutDeleting(word string, names []string) []string {
	deleting := []string{"destroy", "forget", "unlock", "uninstall", "disable", "--prune", "--recreate", "--remove-added", "--force"}
	return slice.Filter(names, func(name string) bool {
		return !slices.Contains(deleting, name) || isSlip(strings.ToLower(word), name)
	})
}

// isSlip reports whether a word has one wrong, missing or extra letter, or two swapped ones.
func isSlip(word, name string) bool {
	for word != "" && name != "" && word[0] == name[0] {
		word = word[1:]
		name = name[1:]
	}
	for word != "" && name != "" && word[len(word)-1] == name[len(name)-1] {
		word = word[:len(word)-1]
		name = name[:len(name)-1]
	}
	return (len(word) < 2 && len(name) < 2) || (len(word) == 2 && name == word[1:]+word[:1])
}
