package cause

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

const (
	exitedState = "state: {terminated: {exitCode: 1}}"
	frameLine   = "    at run (/app/a.js:1:1)"
)

// tailedLog serves its last lines like a kubelet, and notes how many were requested.
type tailedLog struct {
	lines    []string
	requests []int64
	since    time.Time
}

func (l *tailedLog) OpenLog(_ context.Context, _, _, _ string, o cluster.LogOptions) (io.ReadCloser, error) {
	l.requests = append(l.requests, o.Tail)
	l.since = o.Since
	var text strings.Builder
	for _, line := range l.lines[max(len(l.lines)-int(o.Tail), 0):] {
		text.WriteString("2026-01-01T00:00:00Z " + line + "\n")
	}
	return io.NopCloser(strings.NewReader(text.String())), nil
}

func explainLog(t *testing.T, state string, log *tailedLog) Cause {
	t.Helper()
	client := &stub.Reader{Objects: fixture.Objects(t, `
apiVersion: v1
kind: Pod
metadata: {name: p, uid: p}
spec: {containers: [{name: c, terminationMessagePolicy: FallbackToLogsOnError, envFrom: [{secretRef: {name: db}}]}]}
status: {containerStatuses: [{name: c, `+state+`}]}
---
{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: Kq7vXw2LpR9s}}`)}
	f := Finder{Pods: pods.NewReader(client), Logs: podlog.NewReader(log, mask.New(nil)), ShowsLogs: true}
	return f.Find(t.Context(), client.Objects[0].Unstructured(), "")
}

func TestErrorAboveALongStackIsShownWithItsNeighbours(t *testing.T) {
	lines := append([]string{"a", "b", "c", "login Kq7vXw2LpR9s", "Error: Kq7vXw2LpR9s is refused"}, slices.Repeat([]string{frameLine}, 190)...)
	c := explainLog(t, exitedState, &tailedLog{lines: lines})
	assert.Equal(t, "container c: exit code 1: Error: <hidden> is refused", c.Summary[0])
	assert.Equal(t, []string{"log p/c: b", "log p/c: c", "log p/c: login <hidden>", "log p/c: Error: <hidden> is refused"}, c.Log[:4])
	assert.Equal(t, []string{"log p/c: " + frameLine, "log p/c: " + frameLine}, c.Log[4:])
	assert.NotContains(t, fmt.Sprint(c.Brief, c.Details, c.Summary), "Kq7v")
}

func TestEveryViewQuotesTheSameLine(t *testing.T) {
	const want = "Error: cache refuses connections"
	lines := append([]string{want}, slices.Repeat([]string{frameLine}, 20)...)
	for state, wantSummary := range map[string][]string{
		exitedState:            {"container c: exit code 1: " + want},
		"state: {running: {}}": {"container c: running, but not ready", "log: " + want},
		"state: {terminated: {exitCode: 137, reason: OOMKilled}}":          {"container c: exit code 137 (OOMKilled)", "log: " + want},
		"state: {terminated: {exitCode: 1, message: no licence}}":          {"container c: exit code 1: no licence", "log: " + want},
		"state: {terminated: {exitCode: 1, message: '" + frameLine + "'}}": {"container c: exit code 1: " + want},
	} {
		c := explainLog(t, state, &tailedLog{lines: lines})
		assert.Equal(t, "log p/c: "+want, c.LogQuote, state)
		assert.Contains(t, c.Brief, c.LogQuote, state)
		assert.Contains(t, c.Details, c.LogQuote, state)
		assert.Equal(t, append(wantSummary, "other lines in the log of Pod p:"), c.Summary[:len(wantSummary)+1], state)
	}
}

func TestLargeLogIsReadAgainWithFewerLines(t *testing.T) {
	log := &tailedLog{lines: append(slices.Repeat([]string{strings.Repeat("x ", 8000)}, 300), "Error: full")}
	c := explainLog(t, exitedState, log)
	assert.Equal(t, []int64{200, 50}, log.requests)
	assert.Equal(t, "log p/c: Error: full", c.LogQuote)
	assert.Less(t, len(c.Log[0]), 520)
}

func TestLongLineIsMaskedBeforeItsMiddleIsCut(t *testing.T) {
	line := strings.Repeat("x", 242) + "Kq7vXw2LpR9s" + strings.Repeat("ü", 4000) + " the end"
	c := explainLog(t, exitedState, &tailedLog{lines: []string{line}})
	assert.Regexp(t, "^log p/c: x{242}<hidd … ü{119} the end$", c.LogQuote)
}

func TestQuoteHasAllLinesOfTheMessage(t *testing.T) {
	c := explainLog(t, exitedState, &tailedLog{lines: []string{"start", "ValidationError: 1 error", "mail_sender", "  has no value"}})
	const want = "ValidationError: 1 error | mail_sender | has no value"
	assert.Equal(t, "log p/c: "+want, c.LogQuote)
	assert.Equal(t, []string{"container c: exit code 1: " + want, "other lines in the log of Pod p:", "  start"}, c.Summary)
}

func TestLogOfAPodThatWasReadyIsSearchedSinceItsProbeFails(t *testing.T) {
	const running = "state: {running: {}}"
	for name, c := range map[string]struct{ unready, state, want string }{
		"was ready":   {"01:00:00", running, "00:59:30"},
		"never ready": {"00:00:00", running, "00:00:00"},
		"crashed":     {"01:00:00", exitedState, "00:00:00"},
		"restarted":   {"01:00:00", running + ", restartCount: 1, lastState: {terminated: {exitCode: 1}}", "00:00:00"},
	} {
		client := &stub.Reader{Objects: fixture.Objects(t, `
apiVersion: v1
kind: Pod
metadata: {name: p, uid: p}
spec: {containers: [{name: c, readinessProbe: {periodSeconds: 5, failureThreshold: 4}}]}
status:
  startTime: "2026-01-01T00:00:00Z"
  conditions: [{type: Ready, status: "False", reason: ContainersNotReady, lastTransitionTime: "2026-01-01T`+c.unready+`Z"}]
  containerStatuses: [{name: c, `+c.state+`}]`)}
		log := &tailedLog{}
		f := Finder{Pods: pods.NewReader(client), Logs: podlog.NewReader(log, mask.New(nil)), ShowsLogs: true}
		found := f.Find(t.Context(), client.Objects[0].Unstructured(), "")
		assert.Len(t, log.requests, 1, name)
		assert.Equal(t, c.want, log.since.UTC().Format(time.TimeOnly), name)
		assert.Equal(t, name == "was ready", slices.Contains(found.Brief, "the log has no line since 2026-01-01T00:59:30Z"), name)
	}
}

func TestProbesOfTheStartAreNotListedForALaterRestart(t *testing.T) {
	client := &stub.Reader{Objects: fixture.Objects(t, `
apiVersion: v1
kind: Pod
metadata: {name: p, uid: p}
status:
  conditions: [{type: Ready, status: "True", lastTransitionTime: "2026-01-01T00:10:00Z"}]
  containerStatuses: [{name: c, ready: true, restartCount: 1, lastState: {terminated: {exitCode: 1, finishedAt: "2026-01-01T00:09:00Z"}}}]
---
{apiVersion: v1, kind: Event, metadata: {name: a}, involvedObject: {uid: p}, type: Warning, reason: Unhealthy,
 message: Readiness probe failed, lastTimestamp: "2026-01-01T00:09:55Z"}
---
{apiVersion: v1, kind: Event, metadata: {name: b}, involvedObject: {uid: p}, type: Warning, reason: Unhealthy,
 message: Liveness probe failed, lastTimestamp: "2026-01-01T00:08:00Z"}`)}
	pod := client.Objects[0].Unstructured()
	f := Finder{Pods: pods.NewReader(client), Logs: podlog.NewReader(stub.Log(""), mask.New(nil))}
	assert.Equal(t, []string{"event Unhealthy: Liveness probe failed"}, f.ExplainPast(t.Context(), pod, pod).Observations)
}

func TestCrashWithoutAClearErrorQuotesItsLastLines(t *testing.T) {
	for name, c := range map[string]struct {
		log              []string
		quote, quoteInCI string
	}{
		"a clear error": {[]string{"start", "ERROR no table carts", "Exiting"}, "ERROR no table carts", "ERROR no table carts"},
		"no error":      {[]string{"start", "host db", "", "port 0", "schema 7"}, "host db | port 0 | schema 7", "schema 7"},
		"it gives up": {
			[]string{"start", "db:5432 is closed", "db:5432 is closed", "FATAL giving up on the database"},
			"db:5432 is closed | db:5432 is closed | FATAL giving up on the database", "FATAL giving up on the database",
		},
		"it says why": {[]string{"start", "FATAL giving up: no table carts"}, "FATAL giving up: no table carts", "FATAL giving up: no table carts"},
	} {
		crash := readiness.Trouble{Ending: readiness.Exited}
		assert.Equal(t, c.quote, newExcerpt(crash, c.log, true).quote, name)
		assert.Equal(t, c.quoteInCI, newExcerpt(crash, c.log, false).quote, name)
	}
}
