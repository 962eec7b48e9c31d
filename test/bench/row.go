package main

import "fmt"

// line is the cost of one program for the work of a row.
type line struct {
	program string
	outcome
	// instead is the reason why there are no figures.
	instead string
}

// budget is a limit for this plugin.
type budget struct {
	text string
	kept bool
	// count marks a budget that doesn't depend on the speed of the machine.
	count bool
}

// row is one piece of work. The first line is this plugin, the others are programs that did the
// same.
type row struct {
	work    string
	lines   []line
	budgets []budget
	// comparesCPU marks a row whose lines are the plugin at two sizes.
	comparesCPU bool
}

func newRow(work string, ours outcome) *row {
	r := &row{work: work, lines: []line{{program: "kubectl tazuna", outcome: ours}}}
	if ours.stopped { // its requests are then unknown
		r.note(false, ours.requests >= 0, "stopped after %.0f s", ours.seconds)
	}
	return r
}

func (r *row) ours() outcome { return r.lines[0].outcome }

// against adds the cost of another program. It must take at least least times as long as this
// plugin; 0 means no budget.
func (r *row) against(other line, least float64) {
	r.lines = append(r.lines, other)
	if least > 0 && other.instead == "" {
		bound := fmt.Sprintf("≤ 1/%g of %s", least, other.program)
		if least == 1 {
			bound = "≤ " + other.program
		}
		r.note(r.ours().seconds*least <= other.seconds, false, "%s", bound)
	}
}

func (r *row) note(kept, count bool, format string, args ...any) {
	r.budgets = append(r.budgets, budget{text: fmt.Sprintf(format, args...), kept: kept, count: count})
}

func (r *row) requests(most int) { r.note(r.ours().requests <= most, true, "≤ %d requests", most) }

// recheckRequests are sent once a second during deletions. They list the other records and the Pods.
const recheckRequests = 2

// linkLists are the kinds that can point to the deleted objects. Each is listed once.
const linkLists = 16

// ownedLists are the Secrets, ConfigMaps and ServiceAccounts that deleted objects may own.
const ownedLists = 3

// requestsOfDeletion is requests for a run that deletes. Its budget doesn't depend on the speed of the machine.
func (r *row) requestsOfDeletion(most int) {
	r.note(r.ours().requests <= most+recheckRequests*int(r.ours().seconds), true, "≤ %d requests and %d a second", most, recheckRequests)
}

func (r *row) noWrites() { r.note(r.ours().writes == 0, true, "no writes") }
func (r *row) seconds(most float64) {
	r.note(r.ours().seconds <= most, false, "≤ %g s", most)
}

// memory limits the MiB that a run needs beyond start, the memory of the command version.
func (r *row) memory(start, most float64) {
	r.note(r.ours().mebibyte-start <= most, false, "≤ %g MiB above the %.0f of version", most, start)
}

func (r *row) megabytes(most float64) { r.note(r.ours().megabytes <= most, true, "≤ %.2f MB", most) }
