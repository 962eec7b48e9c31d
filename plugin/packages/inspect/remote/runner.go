package remote

import (
	"context"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Container identifies the container that runs a command.
type Container struct {
	Namespace, Pod string
	// Name is the name of the container, or "" for the Pod's default container.
	Name string
}

// String returns a description for messages.
func (c Container) String() string { return fmt.Sprintf("Pod %s/%s", c.Namespace, c.Pod) }

// Output is the output of a command with its exit code.
type Output struct {
	Stdout, Stderr []byte
	Code           int
}

// Runner runs a command in a container.
type Runner interface {
	// Run runs the command and waits for it. An exit code other than 0 isn't an error. Run
	// returns a *MissingError if the container doesn't have the program. It returns other
	// errors if the command can't run or its output is incomplete. The API server logs the
	// command, but not the input.
	Run(ctx context.Context, c Container, command []string, input []byte) (Output, error)
}

// MissingError means that the container doesn't have the program.
type MissingError struct {
	Container Container
	Program   string
}

func (e *MissingError) Error() string {
	return fmt.Sprintf("%s has no program %s in its container %s", e.Container, e.Program, e.Container.Name)
}

// maxMessageBytes is the maximum size in bytes of a program's error message.
const maxMessageBytes = 2000

// errorLine returns the error message of a program on one line, with secrets masked.
func (o Output) errorLine(m mask.Masker, secrets ...map[string]any) string {
	var lines []string
	for line := range strings.Lines(string(o.Stderr)) {
		line = strings.TrimSpace(line)
		if line != "" && !isAdvice(line) {
			lines = append(lines, line)
		}
	}
	text := m.Scrub(strings.Join(lines, " "), secrets...)
	if len(text) > maxMessageBytes {
		text = strings.ToValidUTF8(text[:maxMessageBytes], "") + " …"
	}
	if text == "" {
		return fmt.Sprintf("exit code %d", o.Code)
	}
	return text
}

// isAdvice reports whether a line is only usage information.
func isAdvice(line string) bool {
	return line == "Usage:" || strings.HasPrefix(line, "Use \"") || strings.HasPrefix(line, "Run '")
}
