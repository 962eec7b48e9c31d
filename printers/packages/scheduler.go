package packages

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Scheduler prints the nodes of the scheduler as a table, sorted by effective
// order and name.
func Scheduler(s *report.Scheduler, o printers.Options) error {
	p := newPrinter(o)
	names := slices.SortedFunc(maps.Keys(s.Nodes), func(a, b string) int {
		return cmp.Or(cmp.Compare(s.Nodes[a].EffectiveOrder, s.Nodes[b].EffectiveOrder), cmp.Compare(a, b))
	})
	t := &printers.Table{Header: []string{"NAME", "VERSION", "STATE", "ORDER", "EFFECTIVE", "DECISION", "SCHEDULE", "REASON"}}
	for _, name := range names {
		n := s.Nodes[name]
		decision := printers.Cell{Text: n.Decision.Kind, Color: p.Paint.Good}
		if n.Decision.Kind != "enable" {
			decision.Color = p.Paint.Bad
		}
		t.Add(printers.Cell{Text: name}, printers.Cell{Text: n.Version}, printers.Cell{Text: n.State},
			printers.Cell{Text: strconv.Itoa(n.Order)}, printers.Cell{Text: strconv.Itoa(n.EffectiveOrder)}, decision,
			printers.Cell{Text: n.ScheduleReason}, printers.Cell{Text: decisionReason(n.Decision)})
	}
	if len(t.Rows) == 0 {
		p.Line("No nodes.")
		return p.Flush()
	}
	p.Table(t)
	return p.Flush()
}

func decisionReason(d report.Decision) string {
	if d.Reason == "" || d.Message == "" {
		return d.Reason + d.Message
	}
	return d.Reason + ": " + d.Message
}

// Convergence prints the packages that the controller still works on.
func Convergence(c *report.Convergence, o printers.Options) error {
	p := newPrinter(o)
	if c.Paused {
		p.Line("Not started: the scheduler is paused")
	} else if c.Converged {
		p.Line("Converged")
	}
	t := &printers.Table{Header: []string{"PACKAGE", "STATE", "WAITS-FOR", "ERROR"}}
	for _, name := range c.Names() {
		one := c.Packages[name]
		state := printers.Cell{Text: "running"}
		if one.Error != "" {
			state = printers.Cell{Text: "error", Color: p.Paint.Bad}
		} else if one.WaitsFor != "" {
			state.Text = "waiting"
		}
		t.Add(printers.Cell{Text: name}, state, printers.Cell{Text: one.WaitsFor}, printers.Cell{Text: headline(one.Error)})
	}
	p.below("", t)
	return p.Flush()
}
