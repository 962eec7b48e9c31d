package command

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

const (
	viewVariable = "TAZUNA_VIEW"
	// hasAllViews is an annotation of --view. A flag without it only has the views changes and text.
	hasAllViews = "tazuna/all-views"
)

// addViewVariable makes $TAZUNA_VIEW the default of --view in every command that has the flag.
func addViewVariable(root *cobra.Command, env *cli.Env) {
	then := root.PersistentPreRunE
	root.PersistentPreRunE = func(cmd *cobra.Command, args []string) error {
		if err := setDefaultView(cmd, env.Getenv(viewVariable)); err != nil {
			return flagError(cmd, err)
		}
		return then(cmd, args)
	}
}

// setDefaultView ignores the variable with -o, so that the environment can't change what a program reads.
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
