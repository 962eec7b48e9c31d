//go:build unix

package apart

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

const childArgument = "render-apart"

// TestMain also runs the child, because the child is this test program.
func TestMain(m *testing.M) {
	at := slices.Index(os.Args, childArgument)
	if at < 0 {
		os.Exit(m.Run())
	}
	memory, err := strconv.ParseInt(os.Args[at+1], 10, 64)
	if hasRaceDetector() {
		memory = 1 << 50
	}
	if err == nil {
		err = Serve(os.Stdin, os.Stdout, memory)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// hasRaceDetector reports whether this is a build with -race. The detector alone reserves more
// memory than any limit.
func hasRaceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

func renderer(t *testing.T, limits Limits) *Renderer {
	t.Helper()
	r := &Renderer{Limits: limits, Args: []string{childArgument}}
	t.Cleanup(r.Close)
	return r
}

func chartOf(t *testing.T, template string) *chart.Chart {
	t.Helper()
	c, err := chart.New([]chart.File{
		{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: demo\nversion: 1.0.0\n")},
		{Name: "templates/a.yaml", Data: []byte(template)},
	})
	require.NoError(t, err)
	return c
}

func request(namespace string) chart.Request {
	return chart.Request{Release: chart.Release{Name: "shop", Namespace: namespace}}
}

const everything = `
apiVersion: v1
kind: ConfigMap
metadata: {name: a}
data:
  values: {{ .Values | toJson | quote }}
  kinds: "{{ kindOf .Values.float }} {{ kindOf .Values.whole }} {{ kindOf .Values.none }}"
  found: {{ (lookup "v1" "Secret" "shop" "login").data.user }}
  missing: {{ lookup "v1" "Secret" "shop" "missing" | toJson | quote }}
number: 1.50
empty: []
---
apiVersion: batch/v1
kind: Job
metadata: {name: b, annotations: {helm.sh/hook: post-install, helm.sh/hook-weight: "5"}}
`

// TestSameResult checks that a child renders exactly what this process renders,
// including the types of numbers.
func TestSameResult(t *testing.T) {
	r, c := renderer(t, Limits{Memory: DefaultMemory, Time: DefaultTime}), chartOf(t, everything)
	q := request("shop")
	q.Values = map[string]any{
		"float": 3.0, "whole": int64(9007199254740993), "none": nil, "list": []any{}, "map": map[string]any{}, "text": "\xff", "deep": []any{[]any{nil, 0.5}},
	}
	q.Roots = map[string]any{"Platform": map[string]any{"number": json.Number("1.10")}}
	q.Lookup = func(_ context.Context, _, _, _, name string) (map[string]any, error) {
		if name == "login" {
			return map[string]any{"data": map[string]any{"user": "me"}}, nil
		}
		return map[string]any{}, nil
	}
	want, err := c.Render(t.Context(), q)
	require.NoError(t, err)
	want.Values = nil
	for range 2 {
		got, err := r.Render(t.Context(), c, q)
		require.NoError(t, err)
		assert.Equal(t, want, got)
	}
	require.Len(t, r.idle, 1, "the second rendering uses the child of the first")
}

func TestFailuresKeepTheirType(t *testing.T) {
	r := renderer(t, Limits{Memory: DefaultMemory, Time: DefaultTime})
	for template, as := range map[string]any{
		`{{ fail "because" }}`:        new(*chart.TemplateError),
		"a: b":                        new(*chart.OutputError),
		`{{ lookup "v1" "A" "" "" }}`: new(*chart.TemplateError),
	} {
		c, q := chartOf(t, template), request("shop")
		q.Lookup = func(context.Context, string, string, string, string) (map[string]any, error) {
			return nil, errors.New("forbidden")
		}
		_, want := c.Render(t.Context(), q)
		_, got := r.Render(t.Context(), c, q)
		require.EqualError(t, got, want.Error())
		assert.ErrorAs(t, got, as)
	}
	assert.Len(t, r.idle, 1, "a child is reused after a failure")
}

const loop = `{{ range until 1000000 }}{{ range until 1000000 }}{{ end }}{{ end }}`

// TestLimits checks that a rendering is stopped at each limit, that the error names the
// limit and the flag, and that the next rendering works.
func TestLimits(t *testing.T) {
	if hasRaceDetector() {
		t.Skip("runs in make test, since the race detector needs more memory than the limit")
	}
	limits := Limits{Memory: DefaultMemory, Time: 2 * time.Minute} // only "a loop" may reach its time limit
	for name, test := range map[string]struct {
		template, want string
		time           time.Duration
	}{
		"memory at once":        {`{{ $x := until 60000000 }}{{ $y := until 60000000 }}`, "more memory than the limit of 256 MiB (--render-memory", 0},
		"memory in small steps": {`{{ $x := list }}{{ range until 1000000 }}{{ $x = append $x (repeat 100000 "x") }}{{ end }}`, "limit of 256 MiB (--render-memory", 0},
		"recursion":             {`{{ define "a" }}{{ tpl "{{ template \"a\" . }}" . }}{{ end }}{{ template "a" . }}`, "", 0},
		"a loop":                {loop, "within the limit of 500ms (--render-timeout", 500 * time.Millisecond},
		"a large result":        {`{{ range until 300 }}{apiVersion: v1, kind: A, metadata: {name: "n{{ . }}"}, x: "{{ repeat 50000 "y" }}"}` + "\n---\n{{ end }}", "objects are larger than 8 MiB", 0},
	} {
		t.Run(name, func(t *testing.T) {
			own := limits
			if test.time > 0 {
				own.Time = test.time
			}
			r := renderer(t, own)
			began := time.Now()
			_, err := r.Render(t.Context(), chartOf(t, test.template), request("shop"))
			t.Log(err, time.Since(began))
			require.ErrorContains(t, err, test.want)
			r.Limits.Time = limits.Time
			_, err = r.Render(t.Context(), chartOf(t, "{apiVersion: v1, kind: A, metadata: {name: a}}"), request("shop"))
			require.NoError(t, err)
		})
	}
}

// TestCancel checks that cancelling a rendering ends its process.
func TestCancel(t *testing.T) {
	r := renderer(t, Limits{Memory: DefaultMemory, Time: DefaultTime})
	worker, err := r.acquireChild()
	require.NoError(t, err)
	r.keepIdle(worker)
	ctx, cancel := context.WithCancelCause(t.Context())
	cause := errors.New("the application is being removed")
	time.AfterFunc(300*time.Millisecond, func() { cancel(cause) })
	_, err = r.Render(ctx, chartOf(t, loop), request("shop"))
	require.ErrorIs(t, err, cause)
	assert.ErrorIs(t, syscall.Kill(worker.command.Process.Pid, 0), syscall.ESRCH)
}

// TestChildEndsWithItsCaller checks that a child exits with its caller, even during a
// rendering.
func TestChildEndsWithItsCaller(t *testing.T) {
	worker, err := start([]string{childArgument}, DefaultMemory)
	require.NoError(t, err)
	require.NoError(t, worker.write(worker.in, order{Files: chartOf(t, loop).Files(), Request: request("shop")}))
	require.NoError(t, worker.in.Close())
	ended := make(chan error, 1)
	go func() { ended <- worker.command.Wait() }()
	select {
	case err := <-ended:
		assert.NoError(t, err)
	case <-time.After(20 * time.Second):
		worker.kill()
		assert.Fail(t, "the child outlives its caller")
	}
}

// TestChildHasNoCredentials checks that the child gets no credentials through its
// environment or arguments.
func TestChildHasNoCredentials(t *testing.T) {
	t.Setenv("KUBECONFIG", "/somewhere")
	worker, err := start([]string{childArgument}, DefaultMemory)
	require.NoError(t, err)
	defer worker.close()
	assert.Equal(t, []string{"GOTRACEBACK=none"}, worker.command.Env)
	assert.Equal(t, fmt.Sprintf("%s %s %d", os.Args[0], childArgument, DefaultMemory), strings.Join(worker.command.Args, " "))
}

// TestNamespacesTakeTurns checks that a namespace has only one rendering at a time and doesn't block
// other namespaces.
func TestNamespacesTakeTurns(t *testing.T) {
	var turns renderLimiter
	leave, err := turns.enter(t.Context(), "a")
	require.NoError(t, err)
	short, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	_, err = turns.enter(short, "a")
	require.ErrorIs(t, err, context.DeadlineExceeded)
	other, err := turns.enter(t.Context(), "b")
	require.NoError(t, err)
	var waiting sync.WaitGroup
	for _, namespace := range []string{"a", "c", "c", "b"} {
		waiting.Go(func() {
			leave, err := turns.enter(t.Context(), namespace)
			assert.NoError(t, err)
			leave()
		})
	}
	leave()
	other()
	waiting.Wait()
	assert.Empty(t, turns.inside)
	assert.Empty(t, turns.waiting)
}
