package views

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

const (
	Variable = "TAZUNA_VIEW"
	// hasAllViews is an annotation of --view. A flag without it only has the views changes and text.
	hasAllViews = "tazuna/all-views"
)

// SetDefault makes the value of $TAZUNA_VIEW the default of --view, if the command has that flag.
// It ignores the variable with -o, so that the environment can't change what a program reads.
func SetDefault(cmd *cobra.Command, view string) error {
	flag := cmd.Flag("view")
	output := cmd.Flag("output")
	if view == "" || flag == nil || flag.Changed || (output != nil && output.Value.String() != "") {
		return nil
	}
	if err := checkView("$"+Variable, view); err != nil {
		return err
	}
	_, hasAll := flag.Annotations[hasAllViews]
	if !hasAll && view != Changes {
		view = Text
	}
	return flag.Value.Set(view)
}

// checkView checks the name of a view. source is the flag or the variable that has it.
func checkView(source, view string) error {
	switch view {
	case "", Changes, Text, Fields, Server:
		return nil
	}
	return fmt.Errorf("%s: wanted %s, %s, %s or %s, found %q",
		source, Changes, Text, Fields, Server, view)
}

// CheckOverview checks --view of a command that only has the views changes and text.
func CheckOverview(view string) error {
	if view != "" && view != Changes && view != Text {
		return fmt.Errorf("--view: wanted %s or %s, found %q", Changes, Text, view)
	}
	return nil
}

// IsChanges reports whether a value of --view selects the changes view, if that is only the default on a terminal.
func IsChanges(env *cli.Env, view string) bool {
	return view == Changes || (view == "" && cli.IsTerminal(env.Out))
}
