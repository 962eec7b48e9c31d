package command

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// otherCommands maps commands of kapp, Helm and kubectl to this tool's commands. The first one that
// exists below the current command is suggested.
func otherCommands() map[string][]string {
	list, remove := []string{"list", "state list"}, []string{"destroy", "uninstall", "forget"}
	look, write, past := []string{"status", "show"}, []string{"apply", "install", "sync"}, []string{"logs", "history"}
	return map[string][]string{
		"deploy": write, "install": write, "upgrade": write, "sync": write,
		"inspect": look, "get": look, "describe": look,
		"ls": list, "list": list, "delete": remove, "uninstall": remove, "rm": remove,
		"template": {"build", "render"}, "lint": {"check"}, "drift": {"state drift"},
		"log": past, "revisions": past, "releases": past, "undo": {"rollback"}, "revert": {"rollback"}, "restore": {"rollback"},
	}
}

// otherFlags maps flags of kapp, Helm and kubectl to this tool's flags.
func otherFlags() map[string]string {
	return map[string]string{
		"a": "manifest", "app": "manifest", "file": "filename", "c": "view", "diff-changes": "view", "diff-run": "dry-run",
		"diff-context": "context-lines", "into-ns": "namespace", "kube-context": "context", "kubeconfig-context": "context",
		"force": "force-conflicts", "take-ownership": "adopt", "rollback-on-failure": "atomic", "json": "output",
	}
}

// flagAdvice has the advice for flags that users expect on a command, and that have no equivalent.
func flagAdvice(cmd *cobra.Command) map[string]string {
	const settings = "put the settings in a file, and use --settings FILE"
	advice := map[string]string{}
	if strings.Contains(cmd.Use, "PACKAGE") || strings.Contains(cmd.Use, " DIR") {
		advice["bundle"] = "name the directory of the package as an argument"
	}
	if cmd.Flag("settings") != nil {
		advice["set"], advice["values"] = settings, settings
	}
	if cmd.Flag("manifest") != nil {
		advice["server-side"] = "remove it, because every apply is server-side"
		advice["save"] = `use "plan --save FILE" to save a plan`
		advice["detailed-exitcode"] = "remove it, because diff always exits with 1 for differences and with 2 for an error"
	}
	return advice
}

// suggestCommands makes every group of commands answer an unknown word with the nearest command.
func suggestCommands(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		suggestCommands(sub)
	}
	if isGroup(cmd) {
		cmd.Args = unknownCommand
	}
}

func isGroup(cmd *cobra.Command) bool {
	return cmd.HasSubCommands() && !strings.Contains(cmd.Use, " ")
}

func unknownCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var known []string
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			known = append(known, sub.Name())
		}
	}
	hint := cmp.Or(wording.Near(args[0], withoutDeleting(args[0], known)), "; known: "+strings.Join(known, ", "))
	for _, equivalent := range otherCommands()[args[0]] {
		if _, rest, err := cmd.Find(strings.Fields(equivalent)); err == nil && len(rest) == 0 {
			hint = fmt.Sprintf("; did you mean %q?", equivalent)
			break
		}
	}
	return fmt.Errorf("unknown command %q for %q%s", args[0], cmd.CommandPath(), hint)
}

// suggestFlag adds the nearest flag to an error about an unknown one.
func suggestFlag(cmd *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return err
	}
	if words := cmd.Flags().Args(); isGroup(cmd) && len(words) > 0 {
		return unknownCommand(cmd, words) // the flag belongs to that command
	}
	name := unknown.GetSpecifiedName()
	if equivalent := otherFlags()[name]; cmd.Flag(equivalent) != nil {
		return fmt.Errorf("%w; did you mean %q?", err, "--"+equivalent)
	}
	if advice := flagAdvice(cmd)[name]; advice != "" {
		return fmt.Errorf("%w; %s", err, advice)
	}
	var known []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && len(name) > 2 {
			known = append(known, "--"+f.Name)
		}
	})
	return fmt.Errorf("%w%s", err, wording.Near("--"+name, withoutDeleting("--"+name, known)))
}

// withoutDeleting removes the commands and flags that delete something, unless the word is a slip of
// one letter. A word that only looks similar, such as "history" and "destroy", may mean to read.
func withoutDeleting(word string, names []string) []string {
	deleting := []string{"destroy", "forget", "unlock", "uninstall", "disable", "--prune", "--recreate", "--remove-added", "--force"}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return slices.Contains(deleting, name) && !isSlip(strings.ToLower(word), name)
	})
}

// isSlip reports whether a word has one wrong, missing or extra letter, or two swapped ones.
func isSlip(word, name string) bool {
	for word != "" && name != "" && word[0] == name[0] {
		word, name = word[1:], name[1:]
	}
	for word != "" && name != "" && word[len(word)-1] == name[len(name)-1] {
		word, name = word[:len(word)-1], name[:len(name)-1]
	}
	return len(word) < 2 && len(name) < 2 || len(word) == 2 && name == word[1:]+word[:1]
}
