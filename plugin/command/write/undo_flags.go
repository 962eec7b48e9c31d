package write

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
)

// newUndoChoices returns the choices of a command line that has only the given flags with flags.KeptInUndo.
func newUndoChoices(given *pflag.FlagSet) (run.Choices, error) {
	kept := NewOptions("")
	blank := &cobra.Command{}
	kept.AddApplyFlags(blank)
	for _, f := range flags.ListGiven(given) {
		if !flags.Has(f, flags.KeptInUndo) {
			continue
		}
		if err := flags.WriteValue(blank.Flag(f.Name), flags.ReadValue(f)); err != nil {
			return run.Choices{}, fmt.Errorf("--%s: %w", f.Name, err)
		}
	}
	kept.Run.Agreed = true // an undo asks no question
	err := kept.completeChoices()
	return kept.Run.Choices, err
}
