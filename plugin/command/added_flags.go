package command

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
)

const (
	failOnFlag    = "fail-on"
	showAddedHelp = "Show the values of fields that were added by hand"
)

// addOverrideFlags adds the flags that override settings of a tazuna.yaml.
func addOverrideFlags(cmd *cobra.Command, o *planner.Policy) {
	addRemoveAddedFlag(cmd, o, " (default spec.removeAdded)")
	addFailOnFlag(cmd, &o.FailOn, " (default spec.failOn)")
}

func addRemoveAddedFlag(cmd *cobra.Command, o *planner.Policy, defaultText string) {
	flags.For(cmd).Var(optionalBool{&o.RemoveAdded}, "remove-added",
		"Remove the fields that people added to recorded objects"+defaultText,
		flags.Changes, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
}

func addFailOnFlag(cmd *cobra.Command, values *[]string, defaultText string) {
	flags.For(cmd).Var(failOnValue{values, failOnWords()}, failOnFlag, "Exit with 3, before any write, on these findings: added (fields that people added), "+
		"drift (overwritten live changes), older-commit (files older than the deployed ones), warning (any), the effects "+strings.Join(effects.Types(), ", ")+
		", the warnings "+strings.Join(plan.ListWarningTypes(), ", ")+" (-NAME accepts one), or none"+defaultText,
		flags.Changes, flags.DefaultFromPlan, flags.NotInUndo, flags.InShortHelp("apply", "plan", "diff"),
		flags.Briefly("Exit with 3, before any write, on findings such as warning, drift or older-commit"))
}

// addFailOnAddedFlag adds --fail-on to a command that plans nothing, and so has no effects.
func addFailOnAddedFlag(cmd *cobra.Command, values *[]string) {
	flags.For(cmd).Var(failOnValue{values, []string{plan.FailOnAdded, failOnNone}}, failOnFlag,
		"Exit with 3 on these findings: added (fields that people added), none (default spec.failOn)", flags.Changes)
}

// optionalBool is a boolean flag that is nil unless it is given.
type optionalBool struct{ value **bool }

func (b optionalBool) Type() string     { return "bool" }
func (b optionalBool) IsBoolFlag() bool { return true }
func (b optionalBool) String() string   { return strconv.FormatBool(*b.value != nil && **b.value) }

func (b optionalBool) Set(text string) error {
	value, err := strconv.ParseBool(text)
	*b.value = &value
	return err
}

// failOnValue is the list of --fail-on. It is nil unless the flag is given.
type failOnValue struct {
	values  *[]string
	allowed []string
}

// failOnNone is no type of finding, so it only replaces spec.failOn.
const failOnNone = "none"

func failOnWords() []string { return append(config.FailOnValues(), failOnNone) }

func (v failOnValue) Type() string   { return "strings" }
func (v failOnValue) String() string { return strings.Join(*v.values, ",") }

func (v failOnValue) Set(text string) error {
	for word := range strings.SplitSeq(text, ",") {
		if !slices.Contains(v.allowed, word) {
			return fmt.Errorf("wanted one of %s, found %q", strings.Join(v.allowed, ", "), word)
		}
		*v.values = append(*v.values, word)
	}
	return nil
}
