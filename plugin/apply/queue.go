package apply

import (
	"container/heap"
	"time"
)

// nodeQueue returns nodes in the order of the graph's sequence.
type nodeQueue []*node

func (q nodeQueue) Len() int           { return len(q) }
func (q nodeQueue) Less(i, j int) bool { return q[i].position < q[j].position }
func (q nodeQueue) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }

// Push is for container/heap.
func (q *nodeQueue) Push(x any) {
	n, _ := x.(*node)
	*q = append(*q, n)
}

// Pop is for container/heap.
func (q *nodeQueue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

func (r *run) enqueue(n *node) {
	n.phase = phaseQueued
	heap.Push(&r.queue, n)
}

// startQueued starts attempts until the limit of concurrent ones is reached.
func (r *run) startQueued() {
	for len(r.queue) > 0 && r.inflight < r.maxAttempts() {
		n, ok := heap.Pop(&r.queue).(*node)
		if ok && n.phase == phaseQueued {
			r.startAttempt(n)
		}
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

// schedule makes the loop call do after the time d.
func (r *run) schedule(d time.Duration, do func()) {
	heap.Push(&r.timers, timer{at: r.clock.Now().Add(d), do: do})
}

// nextTimer returns a channel for the earliest timer, and a function that stops it.
func (r *run) nextTimer() (<-chan time.Time, func()) {
	if len(r.timers) == 0 {
		return nil, func() {}
	}
	t := r.clock.NewTimer(max(0, r.timers[0].at.Sub(r.clock.Now())))
	return t.C(), func() { t.Stop() }
}

func (r *run) fireTimers() {
	now := r.clock.Now()
	for len(r.timers) > 0 && !r.timers[0].at.After(now) {
		if t, ok := heap.Pop(&r.timers).(timer); ok {
			t.do()
		}
	}
}
