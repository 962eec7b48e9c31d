package options

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
)

// AgainstFlags names the flags that replace the cluster, for messages.
const AgainstFlags = "--against, --against-ref or --against-environment"

// AddBaselineFlags adds the flags that compare with another build instead of a cluster.
func AddBaselineFlags(cmd *cobra.Command, b *input.Baseline) {
	f := flags.For(cmd)
	f.StringSliceVar(&b.Files, "against", nil,
		"Compare with these files, a kustomization or a tazuna.yaml instead of a cluster",
		flags.Input, flags.NotInHelmDiff, flags.NotInPlan, flags.NotWithEnvironments)
	f.Var((*requiredText)(&b.Ref), "against-ref",
		"Compare with the same files at this git revision instead of a cluster. Append three dots, as in main..., for its merge base with HEAD",
		flags.Input, flags.NotInHelmDiff, flags.NotInPlan, flags.InShortHelp("diff"))
	f.Var((*requiredText)(&b.Environment), "against-environment",
		"Compare with this environment of the tazuna.yaml instead of a cluster",
		flags.Input, flags.NotInHelmDiff, flags.NotInPlan, flags.NotWithEnvironments)
}

// requiredText is a flag that refuses an empty value. Otherwise an unset variable in a pipeline would
// turn a comparison of files into one with a cluster.
type requiredText string

func (t *requiredText) String() string { return string(*t) }

func (*requiredText) Type() string { return "string" }

func (t *requiredText) Set(text string) error {
	if text == "" {
		return errors.New("the value is empty")
	}
	*t = requiredText(text)
	return nil
}
