package record

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Warning is trouble in an object that counts as ready.
type Warning struct {
	// Type is restarts, job, link or autoscaler.
	Type    string    `json:"type"`
	Message string    `json:"message"`
	Time    time.Time `json:"time,omitzero"`
	Next    string    `json:"next"`
}

// Change is the last write to a workload or its configuration before its trouble began.
type Change struct {
	Kind    string    `json:"kind"`
	Name    string    `json:"name"`
	Time    time.Time `json:"time"`
	Manager string    `json:"manager"`
	// Revision is set if a run of the same manifest made the change.
	Revision int `json:"revision,omitempty"`
}

// PodFacts describe a Pod in a tree.
type PodFacts struct {
	Restarts int       `json:"restarts"`
	Created  time.Time `json:"created"`
	Node     string    `json:"node,omitempty"`
	Reason   string    `json:"reason,omitempty"`
}

// describe returns "" for an object that isn't a Pod.
func (f *PodFacts) describe(now time.Time) string {
	if f == nil {
		return ""
	}
	age := duration.HumanDuration(max(now.Sub(f.Created), 0)) + " old"
	return joinTexts(": ", joinTexts(", ", wording.Count(f.Restarts, "restart"), age, withPrefix("on ", f.Node)), f.Reason)
}

// listRemarks returns the lines for the warnings and the change of an object. They aren't escaped.
func (o ObjectStatus) listRemarks(now time.Time) (lines []string) {
	for _, w := range o.Warnings {
		lines = append(lines, "warning"+withPrefix(", ", formatAge(w.Time, now))+": "+w.Message)
	}
	if c := o.Change; c != nil {
		author := c.Manager
		if c.Revision > 0 {
			author = fmt.Sprint("revision ", c.Revision)
		}
		lines = append(lines, fmt.Sprintf("shortly before, %s changed %s %s (%s)", author, c.Kind, c.Name, formatTime(c.Time)))
	}
	return lines
}

// withCauseFirst returns the object with a known cause as its reason. Its own reason then comes last.
func (o ObjectStatus) withCauseFirst() ObjectStatus {
	if o.HasCause && len(o.Cause) > 0 {
		lines := slices.Concat(o.Cause, []string{o.Reason})
		o.Reason = lines[0]
		o.Cause = lines[1:]
	}
	return o
}

func (s *Status) printUnchecked(p *printer) {
	if s.WarningsNotChecked != "" {
		p.Note("warnings not checked: " + s.WarningsNotChecked)
	}
}
