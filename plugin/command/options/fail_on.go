package options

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
	FailOnFlag    = "fail-on"
	ShowAddedHelp = "Show the values of fields that were added by hand"
)

// AddOverrideFlags adds the flags that override settings of a tazuna.yaml.
func AddOverrideFlags(cmd *cobra.Command, o *planner.Policy) {
	AddRemoveAddedFlag(cmd, o, " (default spec.removeAdded)")
	AddFailOnFlag(cmd, &o.FailOn, " (default spec.failOn)")
}

// AddRemoveAddedFlag adds --remove-added. defaultText ends its help.
func AddRemoveAddedFlag(cmd *cobra.Command, o *planner.Policy, defaultText string) {
	flags.For(cmd).Var(OptionalBool{&o.RemoveAdded}, "remove-added",
		"Remove the fields that people added to recorded objects"+defaultText,
		flags.Changes, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
}

// AddFailOnFlag adds --fail-on. defaultText ends its help.
func AddFailOnFlag(cmd *cobra.Command, values *[]string, defaultText string) {
	flags.For(cmd).Var(failOnValue{values, FailOnWords()}, FailOnFlag, "Exit with 3, before any write, if one of these checks finds something: "+
		"warning (any warning), drift (overwritten live changes), added (fields that people added), "+
		"older-commit (files older than the deployed ones), hidden-tag (a changed image that --keep-images ignores), or none. "+
		"You can also name a type of warning or note: "+strings.Join(slices.Concat(effects.Types(), plan.ListWarningTypes()), ", ")+
		". To turn off one type, write it like --fail-on=-data"+defaultText,
		flags.Changes, flags.DefaultFromPlan, flags.NotInUndo, flags.InShortHelp("apply", "plan", "diff"),
		flags.Briefly("Exit with 3, before any write, on findings such as warning, drift or older-commit"))
}

// AddFailOnAddedFlag adds --fail-on to a command that plans nothing, and so has no effects.
func AddFailOnAddedFlag(cmd *cobra.Command, values *[]string) {
	flags.For(cmd).Var(failOnValue{values, []string{plan.FailOnAdded, FailOnNone}}, FailOnFlag,
		"Exit with 3 on these findings: added (fields that people added), none (default spec.failOn)", flags.Changes)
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

// failOnValue is the list of --fail-on. It is nil unless the flag is given.
type failOnValue struct {
	values  *[]string
	allowed []string
}

// FailOnNone is no type of finding, so it only replaces spec.failOn.
const FailOnNone = "none"

// FailOnWords returns the values that --fail-on accepts. Unlike spec.failOn, it can accept a type of effect, because
// a flag only lasts for one run.
func FailOnWords() []string {
	words := config.FailOnValues()
	for _, name := range effects.Types() {
		words = append(words, plan.AcceptPrefix+name)
	}
	return append(words, FailOnNone)
}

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
