package command

import "github.com/spf13/cobra"

// applyConventions gives a command, and those below it, the behaviour that all commands share. A command
// declares everything else in its own constructor.
func applyConventions(cmd *cobra.Command, completions completer) {
	if isGroup(cmd) {
		cmd.Args = unknownCommand
	}
	refuseEmptyArguments(cmd)
	addOldLevelLetter(cmd)
	addHelpAllFlag(cmd)
	completions.register(cmd)
	for _, sub := range cmd.Commands() {
		applyConventions(sub, completions)
	}
}

// annotate stores a declaration of a command.
func annotate(cmd *cobra.Command, key, value string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[key] = value
}
