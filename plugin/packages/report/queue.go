package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Queues has the task queues, as "packages queue" prints them. The JSON has the format of
// Deckhouse. Package controller/queue creates it.
type Queues struct {
	Queues map[string]Queue `json:"queues"`
	// Warnings explain why tasks may be missing.
	Warnings []string `json:"warnings,omitempty"`
}

// Names lists the queues, sorted, for -o name.
func (q *Queues) Names() []string { return slices.Sorted(maps.Keys(q.Queues)) }

// Queue is one task queue.
type Queue struct {
	Length int    `json:"length"`
	Tasks  []Task `json:"tasks"`
}

// Task is a waiting or running task. Index counts from 1, which is the first task.
type Task struct {
	Index int    `json:"index"`
	Name  string `json:"name"`
	// Enqueued is the time since the task was added. NextRetry is the time until the next
	// attempt. Both are Go durations. A negative NextRetry means that the attempt is overdue.
	Enqueued  string `json:"enqueued"`
	NextRetry string `json:"next_retry"`
	// Error is the error of the last attempt. Attempts is the number of failed attempts.
	Error    string `json:"error,omitempty"`
	Attempts int    `json:"attempts,omitempty"`
	// IsHookError means that the state of a hook has reported Error too.
	IsHookError bool `json:"isHookError,omitempty"`
	// Running is set for the task that runs now.
	Running *Activity `json:"running,omitempty"`
}

// Shape returns a text that changes only if the tasks, their order or their errors change. It
// ignores durations, which change constantly.
func (q *Queues) Shape() string {
	var b strings.Builder
	for _, name := range q.Names() {
		fmt.Fprintf(&b, "%s:", name)
		for _, t := range q.Queues[name].Tasks {
			fmt.Fprintf(&b, " %d %q %q", t.Index, t.Name, t.Error)
			if t.Running != nil {
				fmt.Fprintf(&b, " %q %q", t.Running.What, t.Running.LastLine)
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}
