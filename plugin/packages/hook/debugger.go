package hook

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
)

// Debugger gives hooks the user's terminal. Their output isn't masked there, so their input must
// have no secrets unless the user asks for them.
type Debugger struct {
	Console process.Console
	// Command is a shell command that gets the hook and its arguments. "" starts the hook directly.
	Command string
	// Env has the variables that describe the terminal.
	Env []string
	// Announce is called before each run.
	Announce func(Request)
}

// HidesExitCode reports whether the exit code of a run is the debugger's own. A shell with -x is the hook itself.
func (d *Debugger) HidesExitCode() bool {
	if d == nil || d.Command == "" {
		return false
	}
	interpreter, isTrace := strings.CutSuffix(d.Command, " -x")
	return !isTrace || findScriptTool(strings.Fields(interpreter)).Command != d.Command
}

// attach returns the command as it runs under the debugger. A nil Debugger changes nothing.
func (d *Debugger) attach(q Request, c process.Command) process.Command {
	if d == nil {
		return c
	}
	d.Announce(q)
	c.Console = &d.Console
	c.Env = mergeEnvironments(c.Env, d.Env)
	c.TimeLimit = 0
	c.Stdout = nil
	c.Stderr = nil
	if d.Command != "" {
		c.Args = slices.Concat([]string{"-c", "exec " + d.Command + ` "$@"`, "--debug", c.Path}, c.Args)
		c.Path = "/bin/sh"
	}
	return c
}

// ReadInput returns a result with only the contexts and the secrets that a run would get. It starts no program.
func (r *Runner) ReadInput(ctx context.Context, q Request) (Result, error) {
	result := Result{Hook: q.Hook, Masker: r.newMasker(q, Result{})}
	input, err := q.contexts(ctx)
	if err != nil {
		return result, r.failure(q.Hook, q.Triggers, err)
	}
	result.input = input
	result.Secrets = q.secrets(r.Masker, input, Result{})
	return result, nil
}
