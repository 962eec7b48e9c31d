package options

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
)

const (
	FailOnFlag    = "fail-on"
	ShowAddedHelp = "Show the values of fields that were added by hand"
)

// AddOverrideFlags adds the flags that override settings of a tazuna.yaml.
func AddOverrideFlags(cmd *cobra.Command, o *planner.Policy) {
	AddRemoveAddedFlag(cmd, o, " (default spec.removeAdded)")
	flags.For(cmd).Var(OptionalBool{&o.RestartsStale}, "restart-stale",
		"Restart all workloads whose Pods have an old value of a ConfigMap or Secret. false restarts none "+
			"(default spec.restartStale, or else only Deployments for a changed variable)",
		flags.Changes, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
	AddFailOnFlag(cmd, &o.FailOn, ". The values add to spec.failOn, and to the default of apply: all warnings except restart, and older-commit. "+
		"none turns both off")
}

// AddRemoveAddedFlag adds --remove-added. defaultText ends its help.
func AddRemoveAddedFlag(cmd *cobra.Command, o *planner.Policy, defaultText string) {
	flags.For(cmd).Var(OptionalBool{&o.RemoveAdded}, "remove-added",
		"Remove the fields that people added to recorded objects"+defaultText,
		flags.Changes, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
}

// AddFailOnFlag adds --fail-on. defaultText ends its help.
func AddFailOnFlag(cmd *cobra.Command, list *failon.List, defaultText string) {
	flags.For(cmd).Var(FailOnValue{list, failon.ListWords()}, FailOnFlag, "Exit with 3, before any write, if one of these checks finds something: "+
		"warning (any warning), drift (any overwritten live change, also that of a controller), added (fields that people added), "+
		"older-commit (files older than the deployed ones), hidden-tag (a change of the files that --keep-images or --keep-set ignores). "+
		"You can also name a type of warning or note: "+strings.Join(failon.ListNames(failon.ClassEffect, failon.ClassWarning), ", ")+
		". To accept one check and keep the others, write it like --fail-on=-data or --fail-on=-drift"+defaultText,
		flags.Changes, flags.DefaultFromPlan, flags.NotInUndo, flags.InShortHelp("apply", "plan", "diff"),
		flags.Briefly("Also stop on findings such as added, or accept a warning, as in --fail-on=-data"))
}

// AddFailOnAddedFlag adds --fail-on to a command that plans nothing, and so has no effects.
func AddFailOnAddedFlag(cmd *cobra.Command, list *failon.List) {
	allowed := []string{failon.Added, failon.Except(failon.Added).String(), failon.None}
	flags.For(cmd).Var(FailOnValue{list, allowed}, FailOnFlag,
		"Exit with 3 on these findings: added (fields that people added), or none. --fail-on=-added accepts them. The values add to spec.failOn", flags.Changes)
}

// OptionalBool is a boolean flag that is nil unless it is given.
type OptionalBool struct{ Value **bool }

// Type implements pflag.Value.
func (b OptionalBool) Type() string { return "bool" }

// IsBoolFlag allows the flag without a value.
func (b OptionalBool) IsBoolFlag() bool { return true }
func (b OptionalBool) String() string   { return strconv.FormatBool(*b.Value != nil && **b.Value) }

// Set implements pflag.Value.
func (b OptionalBool) Set(text string) error {
	value, err := strconv.ParseBool(text)
	*b.Value = &value
	return err
}

// FailOnValue is the flag --fail-on. List is empty unless the flag is given.
type FailOnValue struct {
	List    *failon.List
	allowed []string
}

// Type implements pflag.Value.
func (v FailOnValue) Type() string   { return "strings" }
func (v FailOnValue) String() string { return v.List.String() }

// Set implements pflag.Value. A second flag adds to the first.
func (v FailOnValue) Set(text string) error {
	list, err := failon.Parse(text, v.allowed)
	if err != nil {
		return err
	}
	*v.List = append(*v.List, list...)
	return nil
}

// Prepend adds the value of a saved plan, which is an earlier source than the command line.
func (v FailOnValue) Prepend(text string) error {
	saved, err := failon.Parse(text, v.allowed)
	if err != nil {
		return err
	}
	*v.List = saved.Then(*v.List)
	return nil
}
