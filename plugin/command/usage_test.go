package command

import (
	"bytes"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// output runs a command that needs no cluster and returns its output.
func output(t *testing.T, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	root := NewRoot(&cli.Env{
		Name: "kubectl tazuna", IOStreams: genericiooptions.IOStreams{In: strings.NewReader(""), Out: &out, ErrOut: io.Discard},
		Getenv: func(string) string { return "" }, Clock: clock.RealClock{},
	})
	root.SetArgs(args)
	require.NoError(t, root.ExecuteContext(t.Context()))
	return out.String()
}

func TestHelpOmitsGlobalFlags(t *testing.T) {
	for _, args := range [][]string{{"--help"}, {"diff", "--help"}, {"help", "apply"}, {"state", "list", "--help"}} {
		got := output(t, args...)
		assert.NotContains(t, got, "--kubeconfig", "%v", args)
		assert.Contains(t, got, `Use "kubectl tazuna options" for the flags of every command`, "%v", args)
	}
	assert.Contains(t, output(t, "diff", "--help"), "--filename")
	all := output(t, "options")
	for _, flag := range []string{"--kubeconfig", "--context", "--namespace", "--as", "--color"} {
		assert.Contains(t, all, flag)
	}
	assert.Contains(t, output(t, "__complete", "diff", "--kube"), "--kubeconfig", "completion still offers global flags")
}

// visitCommands visits every command with the words that select it.
func visitCommands(cmd *cobra.Command, words []string, visit func(*cobra.Command, []string)) {
	visit(cmd, words)
	for _, sub := range cmd.Commands() {
		if sub.IsAvailableCommand() {
			visitCommands(sub, append(slices.Clip(words), sub.Name()), visit)
		}
	}
}

func TestEveryFlagHasDecided(t *testing.T) {
	visitCommands(commandTree(), nil, func(cmd *cobra.Command, words []string) {
		name := strings.Join(words, " ")
		if strings.HasPrefix(name, "completion ") { // cobra adds these commands
			return
		}
		cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
			assert.NotEmpty(t, flags.FindGroup(f), "%s --%s has no group: declare it with flags.For", name, f.Name)
			if name == "plan" {
				assert.NotEqual(t, flags.IsSaved(f), flags.Has(f, flags.NotInPlan), "does a plan save --%s?", f.Name)
			}
			if name == "apply" || name == "state sync" || name == "rollback" {
				assert.NotEqual(t, flags.Has(f, flags.KeptInUndo), flags.Has(f, flags.NotInUndo), "does an undo keep --%s?", f.Name)
			}
		})
	})
}

func TestApplyAcceptsTheFlagsThatPlansAndUndosKeep(t *testing.T) {
	root := commandTree()
	apply, _, err := root.Find([]string{"apply"})
	require.NoError(t, err)
	visitCommands(root, nil, func(cmd *cobra.Command, words []string) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if flags.IsSaved(f) || flags.Has(f, flags.KeptInUndo) {
				assert.NotNil(t, apply.Flag(f.Name), "%v --%s", words, f.Name)
			}
		})
	})
}

func TestShortHelpFollowsTheAdviceForProduction(t *testing.T) {
	guide, err := os.ReadFile("../../docs/guides/production.md")
	require.NoError(t, err)
	flagName := regexp.MustCompile(`--[a-z-]+`)
	for _, command := range []string{"apply", "plan"} {
		_, help, _ := strings.Cut(output(t, command, "--help"), "Common flags:")
		_, pipeline, _ := strings.Cut(string(guide), "## The pipeline")
		pipeline, warning, _ := strings.Cut(pipeline, "\nKeep ")
		warning, _, _ = strings.Cut(warning, " out of these jobs")
		recommended := regexp.MustCompile(`(?m)^kubectl tazuna `+command+` .*`).FindAllString(pipeline, -1)
		require.NotEmpty(t, recommended)
		for _, name := range flagName.FindAllString(strings.Join(recommended, " ")+" --fail-on", -1) {
			assert.Regexp(t, `(?m)^ +(-\w, )?`+name+`\b`, help, command)
		}
		require.Contains(t, warning, "--force-conflicts")
		for _, name := range flagName.FindAllString(warning, -1) {
			assert.NotContains(t, help, name, command)
		}
	}
}

func TestHelpGroupsFlags(t *testing.T) {
	assert.Regexp(t, `(?s)\nCommon flags:\n  -f, --filename .*--yes .*\nInput:\n.*--set .*\nSelection:\n.*--kind .*`+
		`\nDeletion:\n.*--max-prune .*\nWaiting:\n +--wait .*\nOutput:\n.*--view `, output(t, "apply", "--help-all"))
	assert.Regexp(t, `(?s)\nController:\n +--image `, output(t, "packages", "install", "--help"))
	assert.Contains(t, output(t, "state", "forget", "--help"), "\nFlags:\n")
}

func TestHelpFitsTheTerminal(t *testing.T) {
	var out bytes.Buffer
	root := NewRoot(&cli.Env{
		Name: "kubectl tazuna", IOStreams: genericiooptions.IOStreams{Out: &out, ErrOut: io.Discard},
		Getenv: func(name string) string { return map[string]string{"COLUMNS": "80"}[name] },
	})
	visitCommands(root, nil, func(cmd *cobra.Command, words []string) {
		out.Reset()
		require.NoError(t, cmd.Help())
		assert.Contains(t, out.String(), strings.Join(append([]string{"Usage:\n  kubectl tazuna"}, words...), " "))
		for line := range strings.SplitSeq(out.String(), "\n") {
			if !strings.Contains(line, "://") && !strings.HasPrefix(line, "\t") { // cobra indents its commands with tabs
				assert.LessOrEqual(t, utf8.RuneCountInString(line), 80, "%v: %s", words, line)
			}
		}
	})
}

func TestHelpOfEveryViewNamesItsVariable(t *testing.T) {
	visitCommands(commandTree(), nil, func(cmd *cobra.Command, _ []string) {
		if f := cmd.Flag("view"); f != nil {
			assert.Contains(t, f.Usage, views.Variable, cmd.CommandPath())
		}
	})
}

func TestRootHelpLinksToTheManual(t *testing.T) {
	assert.Contains(t, output(t, "--help"), manual.Start)
}
