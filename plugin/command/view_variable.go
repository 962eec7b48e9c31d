package command

import (
	"fmt"

	"github.com/spf13/cobra"
)

const (
	viewVariable = "TAZUNA_VIEW"
	// hasAllViews is an annotation of --view. A flag without it only has the views changes and text.
	hasAllViews = "tazuna/all-views"
)

// setDefaultView makes the value of $TAZUNA_VIEW the default of --view, if the command has that flag.
// It ignores the variable with -o, so that the environment can't change what a program reads.
func setDefaultView(cmd *cobra.Command, view string) error {
	flag := cmd.Flag("view")
	output := cmd.Flag("output")
	if view == "" || flag == nil || flag.Changed || (output != nil && output.Value.String() != "") {
		return nil
	}
	if err := checkView("$"+viewVariable, view); err != nil {
		return err
	}
	_, hasAll := flag.Annotations[hasAllViews]
	if !hasAll && view != viewChanges {
		view = viewText
	}
	return flag.Value.Set(view)
}

// checkView checks the name of a view. source is the flag or the variable that has it.
func checkView(source, view string) error {
	switch view {
	case "", viewChanges, viewText, viewFields, viewServer:
		return nil
	}
	return fmt.Errorf("%s: wanted %s, %s, %s or %s, found %q",
		source, viewChanges, viewText, viewFields, viewServer, view)
}
