package remote

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// This file parses the newest format of Deckhouse. It separates decisions (report), the
// observed state (observed) and the package (info), and stores the queues of hooks as lanes.

// newest has the parts of an application that only the newest format has. The other parts are
// in info.
type newest struct {
	Report struct {
		CurrentVersion string
		Current        struct {
			Configured, HooksProcessed, ManifestsApplied, Installed report.Condition
			AcceptedValues, AppliedValues                           map[string]any
			Decision                                                *struct {
				Enabled         bool
				Reason, Message string
			}
		}
		Candidate   struct{ Version, Blocked, Step, Reason, Message string }
		RemoveError string
	}
	Observed struct {
		Health      struct{ State, Message string }
		Tracking    any
		URLs        []report.URL
		HookFailure *struct{ Reason, Message, Since string }
	}
}

// fromReport converts an application from the newest format to the previous one.
func fromReport(name string, of map[string]any) (map[string]any, error) {
	n, err := decode[newest](map[string]any{"report": of["report"], "observed": of["observed"]})
	if err != nil {
		return nil, err
	}
	info, ok := of["info"].(map[string]any)
	if !ok && of["info"] != nil {
		return nil, &shapeError{wanted: "info with a map, not " + object.TypeName(of["info"])}
	}
	namespace, instance, _ := strings.Cut(name, ".")
	moved := map[string]any{"namespace": namespace, "name": instance}
	maps.Copy(moved, info)
	settings := n.Report.Current.AcceptedValues
	if settings == nil {
		settings = n.Report.Current.AppliedValues
	}
	moved["status"] = report.InstanceStatus{
		Version:    n.Report.CurrentVersion,
		Settings:   settings,
		Conditions: n.conditions(),
		Tracking:   n.Observed.Tracking,
		URLs:       n.Observed.URLs,
	}
	return moved, nil
}

// conditions returns the list of conditions that older formats have.
func (n *newest) conditions() []report.Condition {
	current := n.Report.Current
	all := []report.Condition{
		withType(status.Configured, current.Configured), withType(status.HooksProcessed, current.HooksProcessed),
		withType(status.ManifestsApplied, current.ManifestsApplied), withType(status.ExternalInstalled, current.Installed),
	}
	d := current.Decision
	if d != nil {
		all = append(all, condition(status.RequirementsMet, d.Enabled, d.Reason, d.Message))
	}
	c := n.Report.Candidate
	if c.Blocked != "" || c.Step != "" {
		all = append(all, condition(status.ExternalUpdateInstalled, false, cmp.Or(c.Reason, c.Blocked, c.Step), strings.TrimPrefix(c.Version+": "+c.Message, ": ")))
	}
	failure := n.Report.RemoveError
	if failure != "" {
		all = append(all, condition(status.ExternalInstalled, false, "ReleaseDeleteFailed", failure))
	}
	h := n.Observed.Health
	if h.State != "" {
		all = append(all, condition(status.Scaled, h.State == "Ready", h.State, h.Message))
	}
	f := n.Observed.HookFailure
	if f != nil {
		failed := condition(status.HooksProcessed, false, f.Reason, f.Message)
		failed.LastTransitionTime = f.Since
		all = append(all, failed)
	}
	return distinctTypes(all)
}

// distinctTypes keeps the last condition of each type, and drops conditions without a status.
func distinctTypes(all []report.Condition) []report.Condition {
	var kept []report.Condition
	for _, c := range all {
		if c.Status == "" {
			continue
		}
		kept = slices.DeleteFunc(kept, func(other report.Condition) bool { return other.Type == c.Type })
		kept = append(kept, c)
	}
	return kept
}

func withType[T ~string](kind T, c report.Condition) report.Condition {
	c.Type = string(kind)
	return c
}

func condition[T ~string](kind T, holds bool, reason, message string) report.Condition {
	if holds {
		return report.Condition{Type: string(kind), Status: "True"}
	}
	return report.Condition{Type: string(kind), Status: "False", Reason: reason, Message: message}
}

// lane is a queue of hooks.
type lane struct {
	InFlight *struct{ Hook, Kind, RunningFor string }
	Waiting  struct {
		Count int
		// Items has only the first tasks.
		Items []struct{ Hook, Kind, Age string }
	}
	Failure *struct {
		Hook, Error, NextRetry string
		Attempts               int
	}
}

// queuesOfLanes converts lanes to queues. The names are those of older formats:
// APPLICATION/QUEUE.
func queuesOfLanes(lanes any) (*report.Queues, error) {
	all, err := decode[map[string]map[string]lane](lanes)
	if err != nil {
		return nil, err
	}
	queues := &report.Queues{Queues: map[string]report.Queue{}}
	for application, own := range *all {
		for name, l := range own {
			queues.Queues[application+"/"+name] = l.queue()
		}
	}
	return queues, nil
}

// queue returns the running and the waiting tasks. The newest format lists only the first
// tasks, so Length may be greater than their number.
func (l lane) queue() report.Queue {
	q := report.Queue{Length: l.Waiting.Count, Tasks: []report.Task{}}
	add := func(hook, kind, enqueued string) {
		q.Tasks = append(q.Tasks, report.Task{
			Index:    len(q.Tasks) + 1,
			Name:     hook + ":" + taskOf(kind),
			Enqueued: enqueued,
		})
	}
	running := l.InFlight
	if running != nil {
		add(running.Hook, running.Kind, running.RunningFor)
		q.Length++
	}
	for _, waiting := range l.Waiting.Items {
		add(waiting.Hook, waiting.Kind, waiting.Age)
	}
	failed := l.Failure
	if failed != nil {
		if len(q.Tasks) == 0 {
			add(failed.Hook, "", "")
		}
		head := &q.Tasks[0]
		head.Error = failed.Error
		head.NextRetry = failed.NextRetry
		head.Attempts = failed.Attempts
	}
	q.Length = max(q.Length, len(q.Tasks))
	return q
}

// taskOf returns the name of a run of a hook in older formats.
func taskOf(kind string) string {
	if kind == "Sync" {
		return kind
	}
	return "Run"
}
