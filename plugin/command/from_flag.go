package command

import (
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

const fromFlag = "from"

// recordSource is the value of --from. It is empty for the records of this tool.
type recordSource string

const sourceHelm recordSource = "helm"

func (s *recordSource) String() string { return string(*s) }

func (*recordSource) Type() string { return "string" }

func (s *recordSource) Set(text string) error {
	if recordSource(text) != sourceHelm {
		return fmt.Errorf("wanted %s, found %q", sourceHelm, text)
	}
	*s = sourceHelm
	return nil
}

// suggestStatus returns the command that lists the records of the source.
func (s *recordSource) suggestStatus(program string) shell.Command {
	if *s == "" {
		return shell.NewCommand(program, "status")
	}
	return shell.NewCommand(program, "status", "--"+fromFlag, string(*s))
}

// addFlag adds --from to a command that only reads records.
func (s *recordSource) addFlag(cmd *cobra.Command) {
	s.declareFlag(cmd, "Read another tool's releases instead of records: helm. MANIFEST is then RELEASE or RELEASE/NAMESPACE")
}

// declareFlag adds --from with a command's own help.
func (s *recordSource) declareFlag(cmd *cobra.Command, usage string) {
	flags.For(cmd).Var(s, fromFlag, usage, flags.Common, flags.InShortHelp("diff"))
	_ = cmd.RegisterFlagCompletionFunc(fromFlag, cobra.FixedCompletions([]string{string(sourceHelm)}, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
}

// Complete selects the source for a command that only reads records. It refuses the flags that would read files.
func (s *recordSource) Complete(cmd *cobra.Command, env *cli.Env) error {
	return s.completeWithout(cmd, env, flags.NotWithHelm, "reads no files and no records: use --context and -n")
}

// CompleteForDiff is Complete for diff, which reads a chart.
func (s *recordSource) CompleteForDiff(cmd *cobra.Command, env *cli.Env) error {
	return s.completeWithout(cmd, env, flags.NotInHelmDiff, "predicts helm upgrade: use --chart, the flags for values, --context and -n")
}

func (s *recordSource) completeWithout(cmd *cobra.Command, env *cli.Env, excluded flags.Trait, reason string) error {
	env.IsOfHelm = *s == sourceHelm
	conflict := flags.FindGiven(cmd.Flags(), excluded)
	if env.IsOfHelm && conflict != nil {
		return fmt.Errorf("--%s can't be used with --from helm, which %s", conflict.Name, reason)
	}
	return nil
}

// isManifestName reports whether a word may name a manifest. The name of a Helm release may also have dots.
func isManifestName(cmd *cobra.Command, word string) bool {
	if readFromFlag(cmd) == sourceHelm && len(validation.IsDNS1123Subdomain(word)) == 0 {
		return true
	}
	return config.CheckName(word) == nil
}

// readFromFlag returns "" for a command whose --from has another meaning, or that lacks the flag.
func readFromFlag(cmd *cobra.Command) recordSource {
	flag := cmd.Flag(fromFlag)
	if flag == nil {
		return ""
	}
	source, isSource := flag.Value.(*recordSource)
	if !isSource {
		return ""
	}
	return *source
}
