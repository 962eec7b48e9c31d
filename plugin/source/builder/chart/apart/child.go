package apart

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// child is a process that renders charts. Only one goroutine at a time may use it.
type child struct {
	*format
	command *exec.Cmd
	in      io.WriteCloser
	out     io.ReadCloser
	errors  *prefixWriter
	limit   int64
	// last is set when the child has announced that it exits.
	last bool
	// expiry closes an idle child. It is nil until the child becomes idle.
	expiry *time.Timer

	mu     sync.Mutex
	closed bool
}

// start starts a process. The process runs until close. The context of its first
// rendering doesn't end it.
func start(args []string, memory int64) (*child, error) {
	f, err := newFormat()
	if err != nil {
		return nil, err
	}
	program, err := self()
	if err != nil {
		return nil, fmt.Errorf("find this executable to render templates: %w", err)
	}
	c := &child{format: f, errors: &prefixWriter{}, limit: memory}
	c.command = exec.Command(program, append(args[:len(args):len(args)], fmt.Sprint(memory))...) //nolint:noctx // see above
	c.command.Args[0] = os.Args[0]
	c.command.Env = []string{"GOTRACEBACK=none"} // the child gets no credentials
	c.command.Stderr = c.errors
	c.command.SysProcAttr = attributes()
	c.in, err = c.command.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("start a process for templates: %w", err)
	}
	c.out, err = c.command.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("start a process for templates: %w", err)
	}
	if err := c.command.Start(); err != nil {
		return nil, fmt.Errorf("start a process for templates: %w", err)
	}
	return c, nil
}

// kill ends the process at once. It may be called at any time.
func (c *child) kill() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed { // after close, the process ID may belong to another process
		end(c.command.Process)
	}
}

// close kills the process and waits until it has exited. The goroutine that uses the
// child calls close exactly once.
func (c *child) close() {
	c.kill()
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	_ = c.command.Wait() // the error only reports that the process was killed
}

// render sends one order to the child and returns its result. If the error isn't a
// *failure, the child is closed and can't be used again.
func (c *child) render(ctx context.Context, of *chart.Chart, q chart.Request) (*chart.Result, error) {
	stop := context.AfterFunc(ctx, c.kill)
	defer stop()
	result, err := c.exchange(ctx, order{Files: of.Files(), Request: q, Asks: q.Lookup != nil}, q.Lookup)
	var known *failure
	var large *largeError
	if ctx.Err() == nil && (err == nil || errors.As(err, &known)) {
		return result, err
	}
	c.close()
	switch {
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case errors.As(err, &large):
		return nil, &ResultError{c.limit / resultPart}
	}
	return nil, c.exitError(err)
}

// exchange sends the order and answers the child's lookups until the result arrives.
func (c *child) exchange(ctx context.Context, o order, lookup chart.LookupFunc) (*chart.Result, error) {
	if err := c.write(c.in, o); err != nil {
		return nil, err
	}
	for {
		var said reply
		if err := c.read(c.out, c.limit/resultPart, &said); err != nil {
			return nil, err
		}
		c.last = said.Last
		switch {
		case said.Failure != nil:
			return nil, said.Failure
		case said.Result != nil:
			return said.Result, nil
		case said.Question == nil || lookup == nil:
			return nil, errors.New("the process that renders templates sent an invalid message")
		}
		var a answer
		found, err := lookup(ctx, said.Question.APIVersion, said.Question.Kind, said.Question.Namespace, said.Question.Name)
		a.Object = found
		if err != nil {
			a = answer{Error: err.Error()}
		}
		if err := c.write(c.in, a); err != nil {
			return nil, err
		}
	}
}

// outOfMemory matches what Go or the child prints when memory runs out.
var outOfMemory = regexp.MustCompile(`out of memory|cannot (allocate|map|reserve)|stack exceeds|failed to create new OS thread`)

// exitError explains why a child has exited on its own.
func (c *child) exitError(err error) error {
	said := c.errors.String()
	if outOfMemory.MatchString(said) {
		return &MemoryError{c.limit}
	}
	first, _, _ := strings.Cut(strings.TrimSpace(said), "\n")
	return fmt.Errorf("the process that renders the templates ended (%s): %w: %s", c.command.ProcessState, err, first)
}

// prefixWriter keeps only the first bytes that are written to it.
type prefixWriter struct{ strings.Builder }

const maxHeadBytes = 4 << 10

func (b *prefixWriter) Write(p []byte) (int, error) {
	b.Builder.Write(p[:min(len(p), maxHeadBytes-b.Len())])
	return len(p), nil
}
