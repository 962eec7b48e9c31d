package packages

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Queues prints each task queue with its tasks, followed by a summary.
func Queues(q *report.Queues, o printers.Options) error {
	p := newPrinter(o)
	active := 0
	tasks := 0
	for _, name := range slices.Sorted(maps.Keys(q.Queues)) {
		queue := q.Queues[name]
		p.Line(fmt.Sprintf("Queue '%s': %d task(s)", printers.CleanCell(name), queue.Length))
		if queue.Length > 0 {
			active++
		}
		tasks += queue.Length
		for i := 0; i < len(queue.Tasks); i++ {
			t := queue.Tasks[i]
			n := repeats(queue.Tasks[i:], func(t report.Task) report.Task { return t })
			if n > 0 {
				t.Name += fmt.Sprintf(" and %d more", n)
				i += n
			}
			p.Text(fmt.Sprintf("  %d. %s (enqueued %s, next retry %s)",
				t.Index, printers.CleanCell(t.Name), printers.CleanCell(t.Enqueued), printers.CleanCell(t.NextRetry)))
			if t.Running != nil {
				p.Text("     now: ", printers.CleanCell(t.Running.String()))
			}
			if t.Error != "" {
				p.Text("     ", printers.Paint(p.Paint.Bad, "error: "), printers.CleanParagraph(t.Error, "       "))
			}
		}
	}
	p.Line(fmt.Sprintf("Summary: %d queue(s), %d active, %d task(s).", len(q.Queues), active, tasks))
	p.packageNotes(nil, q.Warnings)
	return p.Flush()
}

// repeats counts the waiting tasks that follow the first one and have its name.
func repeats[T any](all []T, task func(T) report.Task) int {
	first := task(all[0])
	n := 0
	for first.Index > 1 && n+1 < len(all) && task(all[n+1]).Name == first.Name && task(all[n+1]).Index > 1 {
		n++
	}
	return n
}
