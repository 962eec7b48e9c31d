package apply

import (
	"container/heap"
	"time"

	"k8s.io/utils/clock"
)

// loop has the calls that wait for the goroutine of a run: those that other goroutines have posted, and timers.
type loop struct {
	clock  clock.Clock
	inbox  chan func()
	timers timerQueue
	// done is closed when the run has ended.
	done chan struct{}
}

func newLoop(c clock.Clock) *loop {
	return &loop{clock: c, inbox: make(chan func()), done: make(chan struct{})}
}

// Post makes the loop call a function. The call is dropped if the run has ended.
func (l *loop) Post(do func()) {
	select {
	case l.inbox <- do:
	case <-l.done:
	}
}

// timer is a call in the future. Timers are never cancelled, so the called function has to
// check whether it still matters.
type timer struct {
	at time.Time
	do func()
}

type timerQueue []timer

func (q timerQueue) Len() int           { return len(q) }
func (q timerQueue) Less(i, j int) bool { return q[i].at.Before(q[j].at) }
func (q timerQueue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }

// Push is for container/heap.
func (q *timerQueue) Push(x any) {
	t, _ := x.(timer)
	*q = append(*q, t)
}

// Pop is for container/heap.
func (q *timerQueue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

// Schedule makes the loop call do after the time d.
func (l *loop) Schedule(d time.Duration, do func()) {
	heap.Push(&l.timers, timer{at: l.clock.Now().Add(d), do: do})
}

// nextTimer returns a channel for the earliest timer, and a function that stops it.
func (l *loop) nextTimer() (<-chan time.Time, func()) {
	if len(l.timers) == 0 {
		return nil, func() {}
	}
	t := l.clock.NewTimer(max(0, l.timers[0].at.Sub(l.clock.Now())))
	return t.C(), func() { t.Stop() }
}

func (l *loop) fireTimers() {
	now := l.clock.Now()
	for len(l.timers) > 0 && !l.timers[0].at.After(now) {
		if t, ok := heap.Pop(&l.timers).(timer); ok {
			t.do()
		}
	}
}
