package packages

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Applications prints applications as a table, with the first line of each message.
func Applications(all *report.Applications, o printers.Options) error {
	p := newPrinter(o)
	t := &printers.Table{Header: []string{"NAMESPACE", "NAME", "PACKAGE", "VERSION", "INSTALLED", "STATE", "AGE", "MESSAGE"}}
	for _, a := range all.Items {
		t.Add(printers.Cell{Text: a.Namespace}, printers.Cell{Text: a.Name}, printers.Cell{Text: a.Package}, printers.Cell{Text: a.Version},
			printers.Cell{Text: a.Installed}, p.state(a.State), printers.Cell{Text: a.Age}, printers.Cell{Text: headline(a.Message)})
	}
	if len(t.Rows) == 0 {
		p.Line("No applications.")
		return p.Flush()
	}
	p.Table(t)
	for _, a := range all.Items {
		if len(a.Running)+len(a.Warnings) > 0 {
			p.Part()
			p.Line(p.applicationName(a.Namespace + "." + a.Name))
			p.packageNotes(a.Running, a.Warnings)
		}
	}
	return p.Flush()
}

// state returns a table cell for the state of an application.
func (p *printer) state(state string) printers.Cell {
	c := printers.Cell{Text: state, Color: p.Paint.Warn}
	switch state {
	case "Ready":
		c.Color = p.Paint.Good
	case "Failed", "Degraded":
		c.Color = p.Paint.Bad
	}
	return c
}

// Overview prints all information about one application.
func Overview(v *report.Overview, o printers.Options) error {
	p := newPrinter(o)
	state := p.state(v.State)
	p.Line(p.applicationName(v.Namespace+"."+v.Name), "  ", printers.Paint(state.Color, state.Text))
	p.paragraph("message", v.Message)
	p.field("tip", v.Tip)
	p.field("package", versions(v))
	p.field("repository", v.Repository)
	p.field("maintenance", v.Maintenance)
	for _, u := range v.URLs {
		p.field("url", strings.TrimSpace(u.URL+"  "+u.Description))
	}
	p.packageNotes(v.Running, v.Warnings)
	for _, w := range v.Without {
		p.Text("  ", printers.Paint(p.Paint.Warn, "not shown: "), printers.CleanParagraph(w, "    "))
	}
	printed := p.conditionTable(v.Conditions, v.Message)
	p.operations(v)
	if v.Unmet != "" {
		p.list("unmet requirement", []string{v.Unmet})
	}
	p.queueTable(v.Queue, printed)
	p.hookTable(v)
	p.eventTable(v.Namespace, v.Events)
	return p.Flush()
}

func (p *printer) packageNotes(running, warnings []string) {
	for _, text := range running {
		p.Text("  now: ", printers.CleanCell(text))
	}
	for _, w := range warnings {
		p.Text("  ", printers.Paint(p.Paint.Warn, "warning: "), printers.CleanParagraph(w, "    "))
	}
}

func versions(v *report.Overview) string {
	text := v.Package + " " + v.Version
	switch v.Installed {
	case "":
		return text + " (not installed yet)"
	case v.Version:
		return text
	}
	return text + " (installed: " + v.Installed + ")"
}

// conditionTable prints conditions as a table, followed by messages that have several
// lines. It skips messages that are part of printed, the text printed so far. It returns
// the updated text.
func (p *printer) conditionTable(conditions []report.Condition, printed string) string {
	var more []paragraph
	t := &printers.Table{Header: []string{"CONDITION", "STATUS", "REASON", "SINCE", "MESSAGE"}}
	for _, c := range conditions {
		status := printers.Cell{Text: c.Status, Color: p.Paint.Good}
		if isIssue(c) {
			status.Color = p.Paint.Bad
		}
		t.Add(printers.Cell{Text: c.Type}, status, printers.Cell{Text: c.Reason}, printers.Cell{Text: c.LastTransitionTime}, printers.Cell{Text: headline(c.Message)})
		more = append(more, paragraph{c.Type, c.Message})
	}
	p.below("", t)
	return p.rest(more, printed)
}

// paragraph is a text with its title.
type paragraph struct{ name, text string }

// rest prints the texts that have several lines, because a table only shows the first
// line. It skips texts that are part of printed, and returns the updated text.
func (p *printer) rest(texts []paragraph, printed string) string {
	for _, t := range texts {
		if strings.Contains(t.text, "\n") && !strings.Contains(printed, t.text) {
			p.Text("  ", printers.Paint(p.Paint.Bad, printers.CleanCell(t.name)+": "), printers.CleanParagraph(t.text, "    "))
			printed += "\n" + t.text
		}
	}
	return printed
}

// below prints a table below a title. It prints nothing for an empty table.
func (p *printer) below(title string, t *printers.Table) {
	if len(t.Rows) == 0 {
		return
	}
	p.Part()
	if title != "" {
		p.Line(printers.Paint(p.Paint.Header, title))
	}
	p.Table(t)
}

// operations prints the unfinished and failed operations of an apply as a tree.
func (p *printer) operations(v *report.Overview) {
	if !slices.ContainsFunc(v.Operations, isOpen) {
		return
	}
	p.Part()
	p.Line(printers.Paint(p.Paint.Header, fmt.Sprintf("apply: %d of %d done", v.Completed, v.Completed+v.Remaining)))
	p.operationNodes(v.Namespace, v.Operations, "  ")
}

func (p *printer) operationNodes(namespace string, nodes []report.OperationNode, indent string) {
	for _, n := range nodes {
		if !isOpen(n) {
			continue
		}
		if isFrame(n) {
			p.operationNodes(namespace, n.Below, indent)
			continue
		}
		line := p.objectName(namespace, n.Object) + " (" + printers.CleanCell(n.Type) + ")"
		separator := ", waits for "
		for _, other := range n.WaitsFor {
			line = line + separator + p.objectName(namespace, other)
			separator = ", "
		}
		p.Text(indent, p.operationStatus(n.Status), " ", line)
		p.operationNodes(namespace, n.Below, indent+"  ")
	}
}

// isOpen reports whether an operation, or an operation that follows it, isn't
// completed.
func isOpen(n report.OperationNode) bool {
	return n.Status != "Completed" || slices.ContainsFunc(n.Below, isOpen)
}

// isFrame reports whether an operation concerns the apply itself instead of an object.
func isFrame(n report.OperationNode) bool {
	return n.Category == "release" || (n.Category == "meta" && n.Type == "stage")
}

// headline returns the first line of a text.
func headline(text string) string {
	first, _, more := strings.Cut(text, "\n")
	if more {
		return first + " …"
	}
	return first
}

// hookTable prints the hooks with their last runs.
func (p *printer) hookTable(v *report.Overview) {
	t := &printers.Table{Header: []string{"HOOK", "LAST RUN", "TRIGGER", "TOOK", "RUNS", "FAILED", "ERROR"}}
	for _, name := range v.Hooks {
		run, ran := v.LastRuns[name]
		if !ran {
			t.Add(printers.Cell{Text: name}, printers.Cell{Text: "-"}, printers.Cell{Text: "-"}, printers.Cell{Text: "-"}, printers.Cell{Text: "0"}, printers.Cell{Text: "0"}, printers.Cell{Text: "-"})
			continue
		}
		problem := printers.Cell{Text: "-"}
		if run.Error != "" {
			problem = printers.Cell{Text: headline(run.Error), Color: p.Paint.Bad}
		}
		t.Add(printers.Cell{Text: name}, printers.Cell{Text: run.Began}, printers.Cell{Text: run.Why}, printers.Cell{Text: run.Took},
			printers.Cell{Text: strconv.Itoa(run.Runs)}, printers.Cell{Text: strconv.Itoa(run.Failures)}, problem)
	}
	p.below("", t)
}

// queueTable prints the tasks of an application. It skips errors that are part of printed,
// the text printed so far. Only failed tasks have a time for the next attempt.
func (p *printer) queueTable(tasks []report.QueuedTask, printed string) {
	t := &printers.Table{Header: []string{"QUEUE", "TASK", "SINCE", "NEXT TRY", "ERROR"}}
	var more []paragraph
	for i := 0; i < len(tasks); i++ {
		task := tasks[i]
		n := repeats(tasks[i:], func(t report.QueuedTask) report.Task { return t.Task })
		if n > 0 {
			task.Name += fmt.Sprintf(" and %d more", n)
			i += n
		}
		try := task.NextRetry
		if task.Error == "" {
			try = ""
		} else if task.Attempts > 0 {
			try += fmt.Sprintf(" (failed %d×)", task.Attempts)
		}
		t.Add(printers.Cell{Text: task.Queue}, printers.Cell{Text: task.Name}, printers.Cell{Text: task.Enqueued},
			printers.Cell{Text: try}, printers.Cell{Text: headline(task.Error), Color: p.Paint.Bad})
		more = append(more, paragraph{task.Name, task.Error})
	}
	p.below("queue", t)
	p.rest(more, printed)
}

func (p *printer) eventTable(namespace string, events []report.EventLine) {
	t := &printers.Table{Header: []string{"LAST", "TYPE", "REASON", "OBJECT", "MESSAGE"}}
	for _, e := range events {
		kind := printers.Cell{Text: e.Type}
		if e.Type == "Warning" {
			kind.Color = p.Paint.Warn
		}
		t.Add(printers.Cell{Text: e.Last}, kind, printers.Cell{Text: e.Reason}, printers.Cell{Text: p.objectName(namespace, e.Object)}, printers.Cell{Text: e.Message})
	}
	p.below("events", t)
}

// Events prints the events about an application in a namespace, with the latest event at the end.
func Events(namespace string, events []report.EventLine, o printers.Options) error {
	p := newPrinter(o)
	if len(events) == 0 {
		p.Line("No events.")
	}
	p.eventTable(namespace, events)
	return p.Flush()
}

// Explanation prints the steps of an application, the reason for its state, and
// the next action.
func Explanation(e *report.Explanation, o printers.Options) error {
	p := newPrinter(o)
	state := p.state(e.State)
	p.Line(p.applicationName(e.Name), "  ", printers.Paint(state.Color, state.Text))
	p.packageNotes(e.Running, e.Warnings)
	why := strings.Join(append([]string{e.Why}, e.Log...), "\n  ")
	p.Steps(e.Steps, why, e.Next)
	return p.Flush()
}
