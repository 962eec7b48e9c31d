package secretsource

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"
)

// Command runs a program and returns its standard output. The error contains the exit
// status and the standard error.
type Command func(ctx context.Context, name string, args ...string) ([]byte, error)

// maxComplaint is the maximum length of standard error in an error text, in bytes.
const maxComplaint = 500

// stopDelay is how long a program may keep running after it was told to stop.
const stopDelay = 5 * time.Second

// CommandInput runs a program like Command, but with an input. Secrets are passed as
// input, because other users can see the arguments of a process.
type CommandInput func(ctx context.Context, input []byte, name string, args ...string) ([]byte, error)

// RunCommand runs a program from the PATH. The program doesn't inherit standard input.
// To ask the user a question, it has to open the terminal itself.
func RunCommand(ctx context.Context, name string, args ...string) ([]byte, error) {
	return RunCommandInput(ctx, nil, name, args...)
}

// RunCommandInput does the same as RunCommand, but with an input. input may be nil.
func RunCommandInput(ctx context.Context, input []byte, name string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.WaitDelay = stopDelay
	if more, ok := ctx.Value(envKey{}).([]string); ok {
		cmd.Env = append(cmd.Environ(), more...)
	}
	if input != nil {
		cmd.Stdin = bytes.NewReader(input)
	}
	var out, complaint bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &complaint
	err := cmd.Run()
	switch {
	case errors.Is(err, exec.ErrNotFound):
		return nil, fmt.Errorf("the program %s is not installed, or not in the PATH", name)
	case ctx.Err() != nil:
		return nil, fmt.Errorf("%s was stopped: %w", name, context.Cause(ctx))
	case err != nil:
		return nil, fmt.Errorf("%s %s: %w%s", name, strings.Join(args[:min(len(args), 4)], " "), err, quoted(complaint.String()))
	}
	return out.Bytes(), nil
}

type envKey struct{}

// WithEnv returns a context in which programs get further variables, as KEY=VALUE.
func WithEnv(ctx context.Context, variables ...string) context.Context {
	return context.WithValue(ctx, envKey{}, variables)
}

func quoted(complaint string) string {
	complaint = strings.TrimSpace(complaint)
	if complaint == "" {
		return ""
	}
	if _, cause, found := strings.Cut(complaint, "\nSTDERR:\n"); found { // helmfile lists the arguments of Helm first
		complaint, _, _ = strings.Cut(strings.TrimSpace(cause), "\nCOMBINED OUTPUT:")
	}
	if len(complaint) > maxComplaint {
		complaint = strings.ToValidUTF8(complaint[:maxComplaint], "") + "…"
	}
	return ": " + complaint
}
