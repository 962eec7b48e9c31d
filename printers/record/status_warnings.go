package record

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// describePod returns "" for an object that isn't a Pod.
func describePod(f *facts.PodFacts, now time.Time) string {
	if f == nil {
		return ""
	}
	age := duration.HumanDuration(max(now.Sub(f.Created), 0)) + " old"
	return joinTexts(": ", joinTexts(", ", wording.Count(f.Restarts, "restart"), age, withPrefix("on ", f.Node)), f.Reason)
}

// listRemarks returns the lines for the warnings and the differences of an object, or else its recent change. They aren't escaped.
func listRemarks(o facts.ObjectStatus, now time.Time) (lines []string) {
	for _, w := range o.Warnings {
		lines = append(lines, "warning"+withPrefix(", ", formatAge(w.Time, now))+": "+w.Message)
	}
	c := o.Change
	if c != nil && o.Differences.IsEmpty() {
		author := c.Manager
		if c.Revision > 0 {
			author = fmt.Sprint("revision ", c.Revision)
		}
		lines = append(lines, fmt.Sprintf("shortly before, %s changed %s %s (%s)",
			author, c.Kind, c.Name, formatTime(c.Time)))
	}
	return append(lines, printers.DifferenceLines(o.Differences)...)
}

// withCauseFirst returns the object with a known cause as its reason. Its own reason then comes last.
func withCauseFirst(o facts.ObjectStatus) facts.ObjectStatus {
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
