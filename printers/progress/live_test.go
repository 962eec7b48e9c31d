package progress

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// frames returns the table after each event of sampleRun.
func frames(colors bool) string {
	var out strings.Builder
	m := newLiveModel(printers.NewPalette(colors))
	for _, e := range sampleRun() {
		m.take(e)
		fmt.Fprintf(&out, "--- %s %s\n%s\n", e.Type, e.ref(), m.View().Content)
	}
	fmt.Fprintf(&out, "--- results\n%s\n", strings.Join(m.results(), "\n"))
	return out.String()
}

func modelAfter(events ...Event) *liveModel {
	m := newLiveModel(printers.NewPalette(false))
	for _, e := range events {
		m.take(e)
	}
	return m
}

func TestThousandObjectsFitTheScreen(t *testing.T) {
	m := modelAfter()
	send := func(name string, e Event) {
		e.Object, e.Op, e.Settled, e.Total = eventObject(name), plan.OpCreate, m.settled+1, 1000
		m.take(e)
	}
	send("Job.batch x/first", Event{Type: EventFailed, Summary: []string{"too often", "the cause", "more"}})
	for i := range 499 {
		send(fmt.Sprint("ConfigMap x/c", i), Event{Type: EventReady})
		send(fmt.Sprint("Service x/s", i), Event{Type: "Skipped", Reason: fmt.Sprint("reason ", i%2)})
	}
	assert.LessOrEqual(t, len(m.lines()), m.height)
	assert.Contains(t, m.View().Content, "499 of 1000 done", "failed and skipped objects aren't done")
	assert.Contains(t, m.View().Content, "the cause")
	results := m.results()
	assert.LessOrEqual(t, len(results), m.height)
	assert.Regexp(t, `(?s)and 4\d\d more +done\n.*s6 and 246 more\n.*! Job x/first +failed: too often\n    the cause\n    more$`, strings.Join(results, "\n"))

	for i := range 500 {
		send(fmt.Sprint("Secret x/s", i), Event{Type: EventFailed, Reason: fmt.Sprint("reason ", i)})
	}
	assert.Regexp(t, `^! and 491 more`, m.results()[len(m.results())-1])
}

func TestOnlyAWaitHasItsDuration(t *testing.T) {
	ready := waitingFor("a", "")
	ready.Type, ready.Op, ready.Seconds = EventReady, plan.OpCreate, 2
	assert.Equal(t, []string{"+ A a  created"}, modelAfter(ready).results())
	assert.Equal(t, []string{"+ A a  created, ready after 2s"}, modelAfter(waitingFor("a", "why"), ready).results())
}

func TestSuspendedJobIsOnlyReadyInJSON(t *testing.T) {
	e := waitingFor("a", "it is suspended")
	e.Type = EventReady
	e.Op = plan.OpCreate
	var ready, suspended, line strings.Builder
	require.NoError(t, NewEventLines(&ready).Print(e))

	e.IsSuspended = true
	require.NoError(t, NewEventLines(&suspended).Print(e))
	require.NoError(t, NewProgress(&line, false).Print(e))
	assert.Equal(t, ready.String(), suspended.String())
	assert.Equal(t, "00:00:00 suspended A a\n", line.String())
	assert.Equal(t, []string{"+ A a  created, suspended"}, modelAfter(e).results())
}

func TestStuckWarningEndsWithTheWait(t *testing.T) {
	waits, warning := waitingFor("a", "0 of 1"), waitingFor("a", "only waits for the timeout")
	warning.Type, warning.Stuck = EventWarning, true
	assert.Contains(t, modelAfter(waits, warning).View().Content, warning.Reason)
	assert.NotContains(t, modelAfter(waits, warning, waits).View().Content, warning.Reason, "the Pods have recovered")
	failed, deleted := waitingFor("a", "not ready"), waitingFor("a", "")
	failed.Type, failed.Stuck, deleted.Type = EventFailed, true, EventDeleted
	assert.Equal(t, []string{"! A a  failed: not ready"}, modelAfter(waits, warning, failed, deleted).results())
}

func TestHeldStepsLeaveTheScreenBeforeTheErrorRepeatsThem(t *testing.T) {
	waits := waitingFor("a", "0 of 1")
	warning := waitingFor("a", "delete B b")
	warning.Type = EventWarning
	warning.IsStall = true
	assert.Contains(t, modelAfter(waits, warning, waits).View().Content, warning.Reason)
	failed := waitingFor("a", "not ready")
	failed.Type = EventFailed
	assert.Equal(t, []string{"! A a  failed: not ready"}, modelAfter(waits, warning, failed).results())
}

func TestLiveGolden(t *testing.T) {
	printertest.Golden(t, "live", []byte(frames(false)))
	printertest.Golden(t, "live-color", []byte(frames(true)))
	require.Equal(t, frames(false), printertest.StripColor(frames(true)))
}

func TestLiveFitsTheScreen(t *testing.T) {
	m := newLiveModel(printers.NewPalette(true))
	for i := range 100 {
		e := waitingFor(fmt.Sprintf("%d-%s", i, strings.Repeat("名", 50)), strings.Repeat("reason\x1b[2J", 50))
		e.Total = 100
		m.take(e)
	}
	for _, size := range []tea.WindowSizeMsg{{Width: 80, Height: 24}, {Width: 20, Height: 5}, {Width: 1, Height: 1}, {Width: 400, Height: 200}} {
		next, _ := m.Update(size)
		lines := strings.Split(next.View().Content, "\n")
		assert.LessOrEqual(t, len(lines), max(3, size.Height), size)
		for _, line := range lines {
			assert.LessOrEqual(t, ansi.StringWidth(line), max(1, size.Width), size)
			assert.NotContains(t, line, "\x1b[2J", "texts can't move the cursor")
		}
	}
}

func TestLiveUpdatesTimes(t *testing.T) {
	e := waitingFor("a", "why")
	e.Time, e.Total = printertest.Now, 1
	m := modelAfter(e)
	next, cmd := m.Update(liveTick(printertest.Now.Add(65 * time.Second)))
	require.NotNil(t, cmd, "the next tick is scheduled")
	assert.Contains(t, next.View().Content, "waiting 1m5s: why")
}

func TestLiveKeepsPermanentLines(t *testing.T) {
	var out lockedBuffer
	l := NewLive(&out, false, []string{"TERM=xterm"})
	for _, e := range sampleRun() {
		require.NoError(t, l.Print(e))
	}
	l.Println("Warning: of the server")
	l.Close()
	l.Close()
	text := out.String()
	for _, want := range []string{"+ Namespace shop ", "failed: BackoffLimitExceeded", "Warning: of the server"} {
		assert.Contains(t, text, want)
	}
	for _, query := range []string{"\x1b[?2026$p", "\x1b[c", "\x1b[?u", "\x1b[?2004h", "\x1b[>", " q"} {
		assert.NotContains(t, text, query, "the output doesn't query the terminal or change its mode")
	}
	assert.Equal(t, strings.Count(text, "\x1b[?25l"), strings.Count(text, "\x1b[?25h"), "the cursor is visible again")

	require.NoError(t, l.Print(waitingFor("late", "after the end")))
	l.Println("so it is")
	assert.Contains(t, out.String(), "waiting  A late: after the end\nso it is\n", "late events are printed as lines")
}

// No line is lost at the end, even if the table hasn't been drawn yet.
func TestLiveLosesNoLine(t *testing.T) {
	for round := range 200 {
		var out lockedBuffer
		l := NewLive(&out, false, []string{"TERM=xterm"})
		var lines sync.WaitGroup
		lines.Go(func() { l.Println("beside the end") })
		if round%20 == 0 {
			time.Sleep(time.Second / framesPerSecond) // approximately when the table is drawn
		}
		l.Println("before the end")
		l.Close()
		lines.Wait()
		require.Contains(t, out.String(), "before the end", round)
		require.Contains(t, out.String(), "beside the end", round)
	}
}

func TestLiveFallsBackToLines(t *testing.T) {
	l := NewLive(printertest.BrokenWriter{Err: os.ErrClosed}, false, nil)
	for range 3 {
		_ = l.Print(waitingFor("a", "b"))
	}
	l.Close()
	require.ErrorIs(t, l.Print(waitingFor("a", "c")), os.ErrClosed)
}

// lockedBuffer is a buffer for concurrent use, because the table's goroutine writes to
// it.
type lockedBuffer struct {
	mu  sync.Mutex
	out bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.out.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.out.String()
}

func TestLiveKeepsTheCauseAfterAResize(t *testing.T) {
	reason := "0 of 1 ready; Pod web-1: container app: ImagePullBackOff: " + strings.Repeat("pull ", 20) + "denied"
	var m tea.Model = modelAfter(waitingFor(strings.Repeat("long-", 30)+"end", reason))
	for _, width := range []int{200, 50, 80} {
		m, _ = m.Update(tea.WindowSizeMsg{Width: width, Height: 24})
		assert.Contains(t, strings.Join(strings.Fields(m.View().Content), " "), reason, width)
		assert.Regexp(t, `A long\S*-end\s`, m.View().Content, width)
	}
}

func TestLiveShowsTheRowAtTheCursor(t *testing.T) {
	var m tea.Model = newLiveModel(printers.NewPalette(false))
	for i := range 40 {
		e := waitingFor(fmt.Sprint("n", i), "why")
		e.Inspect = func() []string { return []string{fmt.Sprint("log of ", i)} }
		m, _ = m.Update(e)
		m, _ = m.Update(KeyDown)
	}
	m, _ = m.Update(KeyUp)
	assert.Contains(t, m.View().Content, "> A n38")
	_, cmd := m.Update(KeyEnter)
	assert.Contains(t, fmt.Sprint(cmd()), "log of 38")
}

func FuzzTableIsHarmless(f *testing.F) {
	f.Add("\x1b[2J\r\u202e\xff\n::error::x")
	f.Fuzz(func(t *testing.T, s string) {
		object := EventObject{Group: s, Kind: s, Namespace: s, Name: s}
		for _, e := range []Event{
			{Type: s, Object: &object, Reason: s, Details: []string{s}, Total: 1},
			{Type: EventFailed, Object: &object, Summary: []string{s, s}, Total: 1},
			{Type: EventWaiting, Object: &object, Reason: s, Total: 1},
			{Type: EventProgress, Pending: []Pending{{Object: object, Reason: s}}, Total: 1},
		} {
			m := modelAfter(e)
			fixture.RequireHarmless(t, m.View().Content+strings.Join(m.results(), "\n"))
		}
	})
}

func TestLiveDrawsEventsTogetherInTheNextFrame(t *testing.T) {
	m := newLiveModel(printers.NewPalette(false))
	e := waitingFor("web", "0/2 ready")
	e.Total = 1
	m.Update(e)
	assert.Contains(t, m.View().Content, "0/2 ready", "the first event is drawn at once")
	e.Reason = "1/2 ready"
	_, frame := m.Update(e)
	_, second := m.Update(e)
	assert.Nil(t, second, "a frame is already due")
	assert.Contains(t, m.View().Content, "0/2 ready")
	m.Update(frame())
	assert.Contains(t, m.View().Content, "1/2 ready")
}
