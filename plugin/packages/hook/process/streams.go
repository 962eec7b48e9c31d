//go:build linux || darwin

package process

import (
	"cmp"
	"io"
	"os/exec"
	"sync"

	"golang.org/x/term"
)

// streams are the standard streams of a program.
type streams interface {
	// connect prepares a command before its start.
	connect(*exec.Cmd)
	// close copies the remaining output. Call it after the group has ended.
	close() error
}

// openStreams returns streams that copy the output to stdout and stderr, and to the writers of the command.
func openStreams(c Command, stdout, stderr io.Writer) (streams, error) {
	stdout = io.MultiWriter(stdout, cmp.Or(c.Stdout, io.Discard))
	stderr = io.MultiWriter(stderr, cmp.Or(c.Stderr, io.Discard))
	if c.Console == nil {
		return openPipes(nil, stdout, stderr)
	}
	user := &consoleWriter{out: c.Console.Out}
	stdout = io.MultiWriter(stdout, user)
	if term.IsTerminal(int(c.Console.In.Fd())) {
		return openTerminal(c.Console.In, stdout)
	}
	return openPipes(c.Console.In, stdout, io.MultiWriter(stderr, user))
}

// consoleWriter orders the writes of two streams. It never fails, because a program blocks if its output
// isn't read.
type consoleWriter struct {
	mu  sync.Mutex
	out io.Writer
}

func (w *consoleWriter) Write(data []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, _ = w.out.Write(data) // a reader such as head may have closed the stream
	return len(data), nil
}
