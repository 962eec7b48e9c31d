package packages

import (
	"context"
	"fmt"
	"os"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
)

// runSupervised runs a command that keeps starting hooks. Process 1 of a container inherits their
// orphans, and can't tell them from children that other code waits for. So process 1 only reaps,
// and the command runs in a child process.
func runSupervised(ctx context.Context, env *cli.Env, run func(context.Context, *cli.Env) error) error {
	if os.Getpid() != 1 {
		return run(ctx, env)
	}
	program, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find this executable to start it as a child of process 1: %w", err)
	}
	code, err := process.Supervise(ctx, program, os.Args, env.Environ())
	if err != nil {
		return err
	}
	env.Exit(code) // the child has printed its error, and written its profile and trace
	return nil
}
