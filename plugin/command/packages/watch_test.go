package packages

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/objects"
)

// watched runs --watch with a sequence of answers, each an error or a text. It returns
// the output.
func watched(t *testing.T, on bool, format string, answers ...any) (out, errOut string, err error) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	env := &cli.Env{Clock: clocktesting.NewFakeClock(time.Date(2026, 11, 29, 12, 0, 0, 0, time.UTC))}
	env.Out, env.ErrOut = &stdout, &stderr
	env.Getenv = func(string) string { return "" }
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	w := watchOptions{on: on, interval: time.Nanosecond}
	err = w.run(ctx, env, format, func(context.Context) (answer, error) {
		if len(answers) == 0 {
			cancel() // Ctrl-C
			return answer{}, context.Canceled
		}
		next := answers[0]
		answers = answers[1:]
		if err, ok := next.(error); ok {
			return answer{}, err
		}
		text := fmt.Sprint(next)
		return answer{shape: text, print: func() error { fmt.Fprintln(&stdout, text); return nil }}, nil
	})
	return stdout.String(), stderr.String(), err
}

func TestWatch(t *testing.T) {
	restarted := &debug.NoControllerError{Path: "s", Why: "no controller"}
	out, errOut, err := watched(t, true, "text", "a", "a", restarted, restarted, "a", "b", restarted)
	require.NoError(t, err)
	assert.Equal(t, "a\n\n--- 2026-11-29T12:00:00Z\nb\n", out, "only changes are printed, with their time")
	assert.Contains(t, errOut, "no controller", "the watch reports the missing controller and keeps waiting")

	out, _, err = watched(t, true, "text", "", "a", "")
	require.NoError(t, err)
	assert.Equal(t, "\n\n--- 2026-11-29T12:00:00Z\na\n\n--- 2026-11-29T12:00:00Z\n\n", out, "an empty output also counts as a change")
	out, _, err = watched(t, true, "yaml", "a: 1", "a: 2")
	require.NoError(t, err)
	assert.Equal(t, "a: 1\n---\na: 2\n", out, "the output is a stream of documents")
	out, _, err = watched(t, true, "json", "{}", "[]")
	require.NoError(t, err)
	assert.Equal(t, "{}\n[]\n", out)
}

func TestWatchStopConditions(t *testing.T) {
	for _, deleted := range []error{&objects.UnknownError{Name: "demo.shop"}, fmt.Errorf("ask: %w", &debug.NotHeldError{Text: "not found"})} {
		out, errOut, err := watched(t, true, "text", "a", deleted, "never requested")
		require.NoError(t, err)
		assert.Equal(t, "a\n", out)
		assert.Contains(t, errOut, "The application was deleted.")
		_, _, err = watched(t, true, "text", deleted)
		require.ErrorIs(t, err, deleted, "the application never existed")
	}
	refused := errors.New("refused")
	_, _, err := watched(t, true, "text", refused)
	require.ErrorIs(t, err, refused)
	out, _, err := watched(t, false, "text", "a", "b")
	require.NoError(t, err)
	assert.Equal(t, "a\n", out, "without --watch there is one output")
	_, _, err = watched(t, false, "text", refused)
	require.ErrorIs(t, err, refused)
	require.ErrorContains(t, (&watchOptions{on: true}).validate(), "--interval: wanted more than 0")
}
