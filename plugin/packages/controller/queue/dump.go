package queue

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Dump is the state of queues, as "packages queue" prints it.
type Dump struct {
	Queues map[string]QueueDump `json:"queues"`
}

// QueueDump is one queue.
type QueueDump struct {
	Length int        `json:"length"`
	Tasks  []TaskDump `json:"tasks"`
}

// TaskDump is a waiting or running task. Index counts from 1, the first task.
type TaskDump struct {
	Index int    `json:"index"`
	Name  string `json:"name"`
	// Enqueued is the time since the task was added. NextRetry is the time until the next
	// attempt. It is negative if the attempt is overdue, and 0s if the task hasn't failed.
	// Both are Go durations.
	Enqueued  string `json:"enqueued"`
	NextRetry string `json:"next_retry"`
	// Error is the error of the last attempt. Attempts counts the failed ones.
	Error    string `json:"error,omitempty"`
	Attempts int    `json:"attempts,omitempty"`
	// IsHookError means that the state of a hook has reported Error too.
	IsHookError bool             `json:"isHookError,omitempty"`
	Running     *report.Activity `json:"running,omitempty"`
}

// Dump returns the queues of an instance, or all queues if instance is "".
func (s *Set) Dump(instance string) Dump {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.clock.Now()
	all := Dump{Queues: map[string]QueueDump{}}
	for name, q := range s.queues {
		if instance != "" && !belongsTo(name, instance) {
			continue
		}
		d := QueueDump{Length: len(q.entries), Tasks: make([]TaskDump, len(q.entries))}
		for i, e := range q.entries {
			d.Tasks[i] = e.dump(i+1, now)
		}
		all.Queues[name] = d
	}
	return all
}

func (e *entry) dump(index int, now time.Time) TaskDump {
	d := TaskDump{
		Index:     index,
		Name:      e.Name,
		Enqueued:  formatDuration(now.Sub(e.enqueued)),
		NextRetry: "0s",
		Attempts:  e.failures,
	}
	a := e.activity.Load()
	if a != nil {
		d.Running = new(*a)
		d.Running.For = formatDuration(now.Sub(a.Since))
	}
	if e.err != nil {
		d.Error = e.err.Error()
		d.IsHookError = e.IsHookError != nil && e.IsHookError(e.err)
	}
	if !e.next.IsZero() {
		d.NextRetry = formatDuration(e.next.Sub(now))
	}
	return d
}

// formatDuration formats a duration in seconds, or in milliseconds if it is shorter than a second.
func formatDuration(d time.Duration) string {
	if d.Abs() < time.Second {
		return d.Round(time.Millisecond).String()
	}
	return d.Round(time.Second).String()
}
