package write

import (
	"bytes"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

func TestProgressOptions(t *testing.T) {
	for name, c := range map[string]struct {
		progress, output string
		asks             bool
		want             string
	}{
		"usual":                       {progress: "auto", asks: true},
		"lines":                       {progress: "lines"},
		"unknown":                     {progress: "often", want: `wanted auto, table, lines or none, found "often"`},
		"events without confirmation": {progress: "auto", output: "events", asks: true, want: "use --yes"},
		"events":                      {progress: "auto", output: "events"},
	} {
		t.Run(name, func(t *testing.T) {
			err := (&progressOptions{progress: c.progress}).validate(c.output, c.asks)
			if c.want == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.want)
		})
	}
}

// Events contain every field of apply.Counts under its name.
func TestCountsOf(t *testing.T) {
	var c apply.Counts
	fields := reflect.ValueOf(&c).Elem()
	for i := range fields.NumField() {
		fields.Field(i).SetInt(int64(i + 1))
	}
	got := countByOutcome(c)
	assert.Len(t, got, fields.NumField())
	for i := range fields.NumField() {
		assert.Equal(t, i+1, got[strings.ToLower(fields.Type().Field(i).Name)])
	}
}

func TestEventOf(t *testing.T) {
	ref := object.Ref{Group: "apps", Kind: "Deployment", Namespace: "x", Name: "web"}
	got := toProgressEvent(apply.Event{
		Time: time.Unix(5, 0), Type: apply.EventFailed, Manifest: "m", Group: ref.Group, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name,
		Op: plan.OpUpdate, Reason: "why", Details: []string{"more"}, Elapsed: 1234567 * time.Microsecond, Settled: 1, Total: 2,
		Pending: []apply.PendingObject{{Ref: ref, Reason: "waits", Elapsed: time.Second}},
	})
	web := progress.EventObject{Group: "apps", Kind: "Deployment", Namespace: "x", Name: "web"}
	assert.Equal(t, progress.Event{
		Time: time.Unix(5, 0), Type: "Failed", Manifest: "m", Object: &web, Op: plan.OpUpdate, Reason: "why", Details: []string{"more"},
		Seconds: 1.235, Settled: 1, Total: 2, Pending: []progress.Pending{{Object: web, Reason: "waits", Seconds: 1}},
	}, got)
}

func TestProgressUsesSelectedStream(t *testing.T) {
	for name, c := range map[string]struct {
		progress, output, out, errOut string
	}{
		"lines on stderr":         {progress: "auto", errOut: "Ready"},
		"nothing":                 {progress: "none"},
		"events on stdout":        {progress: "auto", output: "events", out: `"type":"Ready"`},
		"events without progress": {progress: "none", output: "events", out: `"type":"Ready"`},
	} {
		t.Run(name, func(t *testing.T) {
			var out, errOut bytes.Buffer
			env := &cli.Env{IOStreams: genericiooptions.IOStreams{Out: &out, ErrOut: &errOut}, Getenv: func(string) string { return "" }}
			w, err := (&progressOptions{progress: c.progress}).writer(env, c.output)
			require.NoError(t, err)
			w.receive(apply.Event{Type: apply.EventReady, Kind: "A", Name: "b"})
			w.close()
			assert.Contains(t, out.String(), c.out)
			assert.Equal(t, c.out == "", out.Len() == 0)
			assert.Contains(t, strings.ToLower(errOut.String()), strings.ToLower(c.errOut))
			assert.Equal(t, c.errOut == "", errOut.Len() == 0)
		})
	}
}
