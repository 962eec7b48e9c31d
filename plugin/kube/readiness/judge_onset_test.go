package readiness

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestContainerThatOutlivesItsCrashesIsNotFailing(t *testing.T) {
	pod := fixture.Objects(t, `{apiVersion: v1, kind: Pod, metadata: {name: p}, status: {containerStatuses: [{name: c, ready: true,
 restartCount: 4, state: {running: {startedAt: '2026-03-01T12:00:00Z'}},
 lastState: {terminated: {exitCode: 1, startedAt: '2026-03-01T11:58:00Z', finishedAt: '2026-03-01T11:59:00Z'}}}]}}`)[0]
	trouble, _ := JudgePast(Pod{Unstructured: pod.Unstructured()})
	started := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	assert.True(t, trouble.FindOnset(started.Add(time.Minute)).IsFailing)
	assert.False(t, trouble.FindOnset(started.Add(3*time.Minute)).IsFailing)
}
