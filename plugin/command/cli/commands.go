package cli

import (
	"strings"

	"github.com/spf13/cobra"
)

// IsGroup reports whether a command only has subcommands, and takes no arguments itself.
func IsGroup(cmd *cobra.Command) bool {
	return cmd.HasSubCommands() && !strings.Contains(cmd.Use, " ")
}

// Annotate stores a declaration of a command.
func Annotate(cmd *cobra.Command, key, value string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[key] = value
}
