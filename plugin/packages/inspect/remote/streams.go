package remote

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

// DefaultLimit is the default time limit for a command. Some comparisons take three minutes.
const DefaultLimit = 4 * time.Minute

// maxStderrBytes is the maximum number of bytes kept from standard error.
const maxStderrBytes = 64 << 10

// Streams runs commands through the API server, like kubectl exec. It uses a WebSocket, or SPDY
// if the connection doesn't support WebSockets.
type Streams struct {
	// Config is the connection to the API server.
	Config *rest.Config
	// Limit is the time limit for a command. 0 means DefaultLimit.
	Limit time.Duration
	// MaxBytes is the maximum size of the output in bytes. 0 means debug.MaxAnswerBytes.
	MaxBytes int
}

// Reasons for incomplete output.
var (
	errSlow = errors.New("timed out")
	errFull = errors.New("the output is too long")
)

// Run implements Runner.
func (s Streams) Run(ctx context.Context, c Container, command []string, input []byte) (Output, error) {
	limit := s.Limit
	maxBytes := s.MaxBytes
	if limit == 0 {
		limit = DefaultLimit
	}
	if maxBytes == 0 {
		maxBytes = debug.MaxAnswerBytes
	}
	var refusal *httpstream.UpgradeFailureError // why the WebSocket failed
	executor, err := s.executor(c, command, len(input) > 0, &refusal)
	if err != nil {
		return Output{}, fmt.Errorf("%s: %w", c, err)
	}
	deadline := time.Now().Add(limit)
	ctx, stop := context.WithDeadlineCause(ctx, deadline, errSlow)
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	out := &bounded{maxBytes: maxBytes, full: func() { cancel(errFull) }}
	errOut := &bounded{maxBytes: maxStderrBytes, full: func() {}}
	options := remotecommand.StreamOptions{Stdout: out, Stderr: errOut}
	if len(input) > 0 {
		options.Stdin = bytes.NewReader(input)
	}
	err = executor.StreamWithContext(ctx, options)
	o := Output{Stdout: out.taken(), Stderr: errOut.taken()}
	if err != nil && !time.Now().Before(deadline) {
		cancel(errSlow) // the connection has the same deadline, and may notice it first
	}
	if causeErr := context.Cause(ctx); causeErr != nil {
		return o, explainInterruption(c, causeErr, limit, maxBytes)
	}
	var status apierrors.APIStatus
	if err != nil && refusal != nil && errors.As(refusal.Cause, &status) {
		err = refusal.Cause // SPDY failed too, but its error has only a text
	}
	return o, o.readExit(c, command[0], err)
}

// executor prepares a command. If the WebSocket fails, it stores the reason in refusal and
// tries SPDY.
func (s Streams) executor(
	c Container, command []string, input bool, refusal **httpstream.UpgradeFailureError,
) (remotecommand.Executor, error) {
	config := rest.CopyConfig(s.Config)
	config.Timeout = 0 // the timeout is for requests; streams have their own limit
	base, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return nil, err
	}
	where := base.JoinPath("api", "v1", "namespaces", c.Namespace, "pods", c.Pod, "exec")
	where.RawQuery = url.Values{
		"container": {c.Name}, "command": command, "stdin": {strconv.FormatBool(input)}, "stdout": {"true"}, "stderr": {"true"},
	}.Encode()
	spdy, err := remotecommand.NewSPDYExecutor(config, http.MethodPost, where)
	if err != nil {
		return nil, err
	}
	socket, err := remotecommand.NewWebSocketExecutor(config, http.MethodGet, where.String())
	if err != nil {
		return nil, err
	}
	return remotecommand.NewFallbackExecutor(socket, spdy, func(err error) bool {
		return errors.As(err, refusal) || httpstream.IsHTTPSProxyError(err)
	})
}

// explainInterruption explains why a command was stopped early.
func explainInterruption(c Container, causeErr error, limit time.Duration, maxBytes int) error {
	switch {
	case errors.Is(causeErr, errSlow):
		return fmt.Errorf("%s: no complete response within %s", c, limit)
	case errors.Is(causeErr, errFull):
		return fmt.Errorf("%s: the response was truncated because it is larger than %d bytes", c, maxBytes)
	}
	return causeErr
}

// absentProgram matches the messages of container runtimes about a missing program.
var absentProgram = regexp.MustCompile(`executable file not found|no such file or directory`)

// readExit converts the result of an exec to an exit code or an error. It stores the code in o.
func (o *Output) readExit(c Container, program string, err error) error {
	var exit exec.ExitError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &exit) && exit.Exited() && exit.ExitStatus() != codeMissing && exit.ExitStatus() != codeNoProgram:
		o.Code = exit.ExitStatus()
		return nil
	case errors.As(err, &exit), absentProgram.MatchString(err.Error()):
		return &MissingError{c, program}
	case apierrors.IsForbidden(err):
		return fmt.Errorf("can't run commands in %s: you need permission to create and get pods/exec in namespace %s: %w",
			c, c.Namespace, err)
	case apierrors.IsNotFound(err):
		return fmt.Errorf("%s no longer exists: %w", c, err)
	}
	return fmt.Errorf("%s: the command did not complete: %w", c, err)
}

// Exit codes of container runtimes for a program that can't be started or doesn't exist.
const (
	codeNoProgram = 126
	codeMissing   = 127
)

// bounded stores written data up to a limit.
type bounded struct {
	maxBytes int
	full     func()

	mu   sync.Mutex
	text bytes.Buffer
}

// Write stores data up to the limit. It accepts and drops the rest, so that the writer doesn't
// block.
func (b *bounded) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	keep := min(len(p), b.maxBytes-b.text.Len())
	b.text.Write(p[:keep])
	if keep < len(p) {
		b.full()
	}
	return len(p), nil
}

// taken returns the stored data.
func (b *bounded) taken() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	return bytes.Clone(b.text.Bytes())
}
