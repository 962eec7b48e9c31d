package report

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"

// Overview describes one application on one screen.
type Overview struct {
	ApplicationLine `json:",inline"`
	Tip             string `json:"tip,omitempty"`
	Maintenance     string `json:"maintenance,omitempty"`
	// Unattended means that no controller runs.
	Unattended bool `json:"unattended,omitempty"`
	// IsDev is set for an instance of "packages dev".
	IsDev      bool        `json:"dev,omitempty"`
	URLs       []URL       `json:"urls"`
	Conditions []Condition `json:"conditions"`
	// Operations are the operations of the current or the last apply, as a tree. Each operation
	// is below one that it depends on.
	Operations []OperationNode `json:"operations"`
	Completed  int             `json:"completed"`
	Remaining  int             `json:"remaining"`
	// Unmet is the unmet requirement that blocks the application, as the scheduler reports it.
	Unmet string `json:"unmet,omitempty"`
	// Queue lists the waiting tasks of the controller for the application, in order. The tasks of its
	// hooks follow.
	Queue []QueuedTask `json:"queue"`
	Hooks []string     `json:"hooks"`
	// LastRuns maps hooks to their last run.
	LastRuns map[string]LastRun `json:"lastRuns,omitempty"`
	Events   []EventLine        `json:"events"`
	// Without lists the information that wasn't available, with the reasons.
	Without []string `json:"without,omitempty"`
}

// Names returns the name of the application, for -o name.
func (o *Overview) Names() []string { return []string{"application.deckhouse.io/" + o.Name} }

// OperationNode is an operation with the operations below it.
type OperationNode struct {
	// Object is KIND NAME, or the type of an operation without an object.
	Object string `json:"object"`
	Type   string `json:"type"`
	// Category is the category of the operation, as in status.tracking: resource, track,
	// release or meta.
	Category string `json:"category"`
	Status   string `json:"status"`
	// WaitsFor lists the objects of unfinished operations that this one depends on.
	WaitsFor []string        `json:"waitsFor,omitempty"`
	Below    []OperationNode `json:"below,omitempty"`
}

// QueuedTask is a task with the name of its queue.
type QueuedTask struct {
	Queue string `json:"queue"`
	Task  `json:",inline"`
}

// EventLine is an event about the application.
type EventLine struct {
	Last    string `json:"last"`
	Type    string `json:"type"`
	Reason  string `json:"reason"`
	Object  string `json:"object"`
	Message string `json:"message"`
}

// Explanation explains the progress of an application, and what to do next.
type Explanation struct {
	Name string `json:"name"`
	// State is the state in the summary.
	State string `json:"state"`
	// Steps lists all steps in their order.
	Steps []readiness.Step `json:"steps"`
	// Stands names the first step that isn't done, or "" if all steps are done.
	Stands string `json:"stands,omitempty"`
	Why    string `json:"why,omitempty"`
	// AwaitsWorkloads is set unless an earlier step, such as a hook or a template, holds the application.
	AwaitsWorkloads bool `json:"-"`
	// Log has the masked lines around the error of a container in trouble, or the reason why they are missing.
	Log []string `json:"log,omitempty"`
	// Running describes the hooks and tasks that run now.
	Running []string `json:"running,omitempty"`
	// Next is the next thing to do.
	Next string `json:"next"`
	// Warnings are problems other than those of the current step.
	Warnings []string `json:"warnings,omitempty"`
}

// Names returns the name of the application, for -o name.
func (e *Explanation) Names() []string { return []string{"application.deckhouse.io/" + e.Name} }

// Events lists events for an application, the newest last.
type Events struct {
	Items []EventLine `json:"items"`
}

// Names lists the objects of the events, for -o name.
func (e *Events) Names() []string {
	names := make([]string, len(e.Items))
	for i, item := range e.Items {
		names[i] = item.Object
	}
	return names
}
