package overview

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Input has the data for an overview. Everything except Application may be nil.
type Input struct {
	Application *api.Application
	// IsDev is set if Application is the result of NewDevApplication.
	IsDev bool
	// Instance, Queues and Node are answers of the controller.
	Instance *report.Instance
	Queues   *report.Queues
	Node     *report.Node
	Events   []report.EventLine
	// Unattended is the evidence that no controller runs, or "".
	Unattended string
	// Without lists the data that wasn't available.
	Without []string
}

// Of returns the overview of an application.
func Of(f Input, now time.Time) *report.Overview {
	a := f.Application
	o := &report.Overview{
		ApplicationLine: Line(f, now),
		Unattended:      f.Unattended != "",
		Maintenance:     string(a.Spec.Maintenance),
		Without:         f.Without,
		URLs:            []report.URL{},
		Conditions:      []report.Condition{},
		Operations:      []report.OperationNode{},
		Queue:           []report.QueuedTask{},
		Hooks:           []string{},
		Events:          f.Events,
		IsDev:           f.IsDev,
	}
	if o.Events == nil {
		o.Events = []report.EventLine{}
	}
	if a.Status.Summary != nil {
		o.Tip = a.Status.Summary.Tip
	}
	for _, u := range a.Status.URLs {
		o.URLs = append(o.URLs, report.URL{URL: u.URL, Description: u.Description})
	}
	o.Conditions = conditions(f)
	t := a.Status.Tracking
	if t != nil {
		o.Completed = t.Completed
		o.Remaining = t.Remaining
		o.Operations = tree(t.Report.Operations)
	}
	if f.Instance != nil {
		o.Hooks = append(o.Hooks, f.Instance.Hooks...)
		o.LastRuns = f.Instance.LastRuns
	}
	if f.Node != nil && f.Node.Decision.Kind != "enable" {
		o.Unmet = f.Node.Decision.Message
	}
	if f.Queues != nil {
		o.Queue = tasks(f.Queues)
	}
	return o
}

// conditions returns the internal conditions if the controller answered, and otherwise those of
// the Application.
func conditions(f Input) []report.Condition {
	if f.Instance != nil && len(f.Instance.Status.Conditions) > 0 {
		return f.Instance.Status.Conditions
	}
	all := []report.Condition{}
	for _, c := range f.Application.Status.Conditions {
		all = append(all, report.Condition{
			Type:               c.Type,
			Status:             string(c.Status),
			Reason:             c.Reason,
			Message:            c.Message,
			LastTransitionTime: c.LastTransitionTime.UTC().Format(time.RFC3339),
		})
	}
	return all
}

func tasks(q *report.Queues) []report.QueuedTask {
	all := []report.QueuedTask{}
	for _, name := range q.Names() {
		for _, t := range q.Queues[name].Tasks {
			all = append(all, report.QueuedTask{Queue: name, Task: t})
		}
	}
	return all
}

// tree arranges operations in a tree, each below one that it depends on. Operations without
// dependencies are roots. The order is that of the report.
func tree(operations []api.Operation) []report.OperationNode {
	known := map[string]api.Operation{}
	for _, o := range operations {
		known[o.ID] = o
	}
	below := map[string][]api.Operation{}
	for _, o := range operations {
		below[parent(o, known)] = append(below[parent(o, known)], o)
	}
	made := map[string]bool{}
	all := nodes(below, known, "", made)
	for _, o := range operations { // a cycle has no root
		if !made[o.ID] {
			below[o.ID+"\x00"] = []api.Operation{o}
			all = append(all, nodes(below, known, o.ID+"\x00", made)...)
		}
	}
	return all
}

// parent returns the operation above another one in the tree, or "" for a root. Of several
// dependencies, it prefers an unfinished one, and then the last.
func parent(o api.Operation, known map[string]api.Operation) string {
	best := ""
	for _, id := range o.DependsOn {
		d, ok := known[id]
		if !ok || id == o.ID {
			continue
		}
		if best == "" || d.Status != api.OperationCompleted || known[best].Status == api.OperationCompleted {
			best = id
		}
	}
	return best
}

// nodes returns the tree below an operation. It adds each operation only once, so that it ends
// if the report has a cycle.
func nodes(
	below map[string][]api.Operation, known map[string]api.Operation, id string, made map[string]bool,
) []report.OperationNode {
	all := []report.OperationNode{}
	for _, o := range below[id] {
		if made[o.ID] {
			continue
		}
		made[o.ID] = true
		node := report.OperationNode{
			Object:   objectOf(o),
			Type:     o.Type,
			Category: string(o.Category),
			Status:   string(o.Status),
			Below:    nodes(below, known, o.ID, made),
		}
		if o.Status == api.OperationPending {
			node.WaitsFor = waitsFor(o, known)
		}
		all = append(all, node)
	}
	return all
}

func waitsFor(o api.Operation, known map[string]api.Operation) []string {
	var all []string
	for _, id := range o.DependsOn {
		d, ok := known[id]
		if ok && d.Status != api.OperationCompleted {
			all = append(all, objectOf(d))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func objectOf(o api.Operation) string {
	return cmp.Or(strings.TrimSpace(o.Kind+" "+o.Name), o.Type)
}

// unfinished lists the objects of failed operations, followed by those in progress.
func unfinished(all []report.OperationNode) []string {
	var failed, going []string
	var walk func([]report.OperationNode)
	walk = func(nodes []report.OperationNode) {
		for _, n := range nodes {
			switch api.OperationStatus(n.Status) {
			case api.OperationFailed:
				failed = append(failed, n.Object)
			case api.OperationProgressing:
				going = append(going, n.Object)
			}
			walk(n.Below)
		}
	}
	walk(all)
	return append(failed, going...)
}

// find returns the condition of the given type.
func find(all []report.Condition, name string) (report.Condition, bool) {
	i := slices.IndexFunc(all, func(c report.Condition) bool { return c.Type == name })
	if i < 0 {
		return report.Condition{}, false
	}
	return all[i], true
}

func isTrue(c report.Condition) bool { return c.Status == string(metav1.ConditionTrue) }
