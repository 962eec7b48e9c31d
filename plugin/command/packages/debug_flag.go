package packages

import (
	"errors"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

const debugHelp = `--debug gives the hook your terminal, without a time limit. So breakpoint() in Python stops
in pdb. --debug=COMMAND starts the hook through a program, in the hook's directory:

  --debug='bash -x'   --debug='python3 -m pdb'   --debug='dlv exec'

The command fails if that program fails. A debugger may exit with 0 although the hook has
failed. The hook writes to standard error, and its output isn't masked.`

// The values of --debug that aren't commands.
const (
	debugOn  = "true"
	debugOff = "false"
)

// addDebugFlag adds --debug to a command that has --hook-timeout.
func (o *hookOptions) addDebugFlag(cmd *cobra.Command) {
	flags.For(cmd).StringVar(&o.debug, "debug", "",
		"Run the package's hook on your terminal. --debug=COMMAND starts it through that command, such as a debugger", flags.Hooks)
	cmd.Flags().Lookup("debug").NoOptDefVal = debugOn
	cmd.MarkFlagsMutuallyExclusive("debug", "hook-timeout")
}

// newRunner returns a runner for hooks on the author's machine.
func (o *hookOptions) newRunner(env *cli.Env, l hook.Loader, showsSecrets bool) (*hook.Runner, error) {
	runner := &hook.Runner{
		Instance:     l.Instance,
		Namespaces:   l.Namespaces,
		Env:          l.Env,
		Limits:       l.Limits,
		Masker:       env.Masker(false),
		Tracker:      mask.NewTracker(l.Instance.String()),
		FailsOnPanic: true,
	}
	if o.debug == "" || o.debug == debugOff {
		return runner, nil
	}
	in, isFile := env.In.(*os.File)
	if !isFile {
		return nil, errors.New("--debug needs a terminal, a pipe or a file as standard input")
	}
	runner.Debugger = &hook.Debugger{
		Console:  process.Console{In: in, Out: env.ErrOut},
		Env:      listTerminalVariables(env),
		Announce: func(q hook.Request) { announceDebugging(env, q, runner.Debugger, showsSecrets) },
	}
	if o.debug != debugOn {
		runner.Debugger.Command = strings.TrimSpace(o.debug)
	}
	return runner, nil
}

func announceDebugging(env *cli.Env, q hook.Request, d *hook.Debugger, showsSecrets bool) {
	name := q.Hook.ID
	if len(q.Triggers) > 0 {
		name += " (" + hook.Doing(q.Triggers) + ")"
	}
	env.Note("Debugging %s. Its changes aren't applied.", name)
	for _, note := range packageprinters.DescribeStandIns(q.StandIns, showsSecrets) {
		env.Note("note: %s", note)
	}
	if d.HidesExitCode() {
		env.Note("note: the exit code will be the debugger's, and won't show whether the hook has succeeded")
	}
}

func listTerminalVariables(env *cli.Env) []string {
	var all []string
	for _, name := range []string{"TERM", "TERMINFO", "COLORTERM", "NO_COLOR"} {
		if value := env.Getenv(name); value != "" {
			all = append(all, name+"="+value)
		}
	}
	return all
}
