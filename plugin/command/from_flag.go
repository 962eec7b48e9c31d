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

// addFromFlag adds --from to a command that only reads records.
func addFromFlag(cmd *cobra.Command, env *cli.Env, source *recordSource) {
	declareFromFlag(cmd, env, source, "Read another tool's releases instead of records: helm. MANIFEST is then RELEASE or RELEASE/NAMESPACE",
		flags.NotWithHelm, func(flag string) error {
			return fmt.Errorf("--%s can't be used with --from helm, which reads no files and no records: use --context and -n", flag)
		})
}

// declareFromFlag refuses the flags with the trait excluded beside --from helm. refuse gets the name of such a flag.
func declareFromFlag(
	cmd *cobra.Command, env *cli.Env, source *recordSource, usage string, excluded flags.Trait, refuse func(string) error,
) {
	flags.For(cmd).Var(source, fromFlag, usage, flags.Common, flags.InShortHelp("diff"))
	_ = cmd.RegisterFlagCompletionFunc(fromFlag, cobra.FixedCompletions([]string{string(sourceHelm)}, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		env.IsOfHelm = *source == sourceHelm
		conflict := flags.FindGiven(cmd.Flags(), excluded)
		if env.IsOfHelm && conflict != nil {
			return refuse(conflict.Name)
		}
		return run(cmd, args)
	}
}

// isManifestName reports whether a word may name a manifest. The name of a Helm release may also have dots.
func isManifestName(cmd *cobra.Command, word string) bool {
	if readFromFlag(cmd) == sourceHelm && len(validation.IsDNS1123Subdomain(word)) == 0 {
		return true
	}
	return config.CheckName(word) == nil
}

// readFromFlag returns "" for a command without the flag of addFromFlag.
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

func refuseInHelmDiff(flag string) error {
	return cli.Exit(cli.ExitDiffFailed, fmt.Errorf(
		"--%s can't be used with --from helm, which predicts helm upgrade: use --chart, the flags for values, --context and -n", flag))
}
