package options

import (
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

const fromFlag = "from"

// From is the value of --from. It is empty for the records of this tool.
type From string

const FromHelm From = "helm"

func (s *From) String() string { return string(*s) }

// Type implements pflag.Value.
func (*From) Type() string { return "string" }

// Set implements pflag.Value.
func (s *From) Set(text string) error {
	if From(text) != FromHelm {
		return fmt.Errorf("wanted %s, found %q", FromHelm, text)
	}
	*s = FromHelm
	return nil
}

// SuggestStatus returns the command that lists the records of the source.
func (s *From) SuggestStatus(commands shell.Builder) string {
	if *s == "" {
		return commands.Plugin("status")
	}
	return commands.Plugin("status", "--"+fromFlag, string(*s))
}

// AddFlag adds --from to a command that only reads records.
func (s *From) AddFlag(cmd *cobra.Command) {
	s.DeclareFlag(cmd, "Inspect releases that another tool has installed. The only value is helm. Name a release as RELEASE or RELEASE/NAMESPACE")
}

// DeclareFlag adds --from with a command's own help.
func (s *From) DeclareFlag(cmd *cobra.Command, usage string) {
	flags.For(cmd).Var(s, fromFlag, usage, flags.Common, flags.InShortHelp("diff"))
	_ = cmd.RegisterFlagCompletionFunc(fromFlag, cobra.FixedCompletions([]string{string(FromHelm)}, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
}

// Complete selects the source for a command that only reads records. It refuses the flags that would read files.
func (s *From) Complete(cmd *cobra.Command, env *cli.Env) error {
	return s.completeWithout(cmd, env, flags.NotWithHelm, "reads no files and no records: use --context and -n")
}

// CompleteForDiff is Complete for diff, which reads a chart.
func (s *From) CompleteForDiff(cmd *cobra.Command, env *cli.Env) error {
	return s.completeWithout(cmd, env, flags.NotInHelmDiff, "predicts helm upgrade: use --chart, the flags for values, --context and -n")
}

func (s *From) completeWithout(cmd *cobra.Command, env *cli.Env, excluded flags.Trait, reason string) error {
	env.IsOfHelm = *s == FromHelm
	conflict := flags.FindGiven(cmd.Flags(), excluded)
	if env.IsOfHelm && conflict != nil {
		return fmt.Errorf("--%s can't be used with --from helm, which %s", conflict.Name, reason)
	}
	return nil
}

// isManifestName reports whether a word may name a manifest. The name of a Helm release may also have dots.
func isManifestName(cmd *cobra.Command, word string) bool {
	if ReadFromFlag(cmd) == FromHelm && len(validation.IsDNS1123Subdomain(word)) == 0 {
		return true
	}
	return config.CheckName(word) == nil
}

// ReadFromFlag returns "" for a command whose --from has another meaning, or that lacks the flag.
func ReadFromFlag(cmd *cobra.Command) From {
	flag := cmd.Flag(fromFlag)
	if flag == nil {
		return ""
	}
	source, isSource := flag.Value.(*From)
	if !isSource {
		return ""
	}
	return *source
}
