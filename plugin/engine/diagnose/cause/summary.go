package cause

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// summarizePod returns the Summary for a Pod. trouble is its first line. The quote of the log completes that line if
// the program has ended itself. Otherwise the quote may not be the cause, and gets a line of its own.
func summarizePod(t readiness.Trouble, trouble string, remarks []string, log excerpt) []string {
	out := []string{trouble}
	switch {
	case log.quote == "", strings.HasSuffix(trouble, ": "+log.quote):
	case t.Ending == readiness.Exited && t.Output == "":
		out[0] += ": " + log.quote
	default:
		out = append(out, "log: "+log.quote)
	}
	out = append(out, remarks...)
	if len(log.others) == 0 {
		return append(out, "in Pod "+t.Pod.GetName())
	}
	out = append(out, "other lines in the log of Pod "+t.Pod.GetName()+":")
	for _, line := range log.others {
		out = append(out, "  "+line)
	}
	return out
}

// isRepetition reports whether an event adds nothing to a text.
func isRepetition(e readiness.Event, reported string) bool {
	if e.Kind == kinds.Pod.Kind && e.Reason == "Failed" { // the kubelet words the reason of the status differently
		parts := strings.Split(strings.TrimSuffix(e.Message, ": unknown"), ": ")
		end := strings.Join(parts[min(len(parts)-1, max(1, len(parts)-2)):], ": ")
		return strings.Contains(reported, end) || end == "ErrImagePull" || end == "ImagePullBackOff"
	}
	return (e.Kind == kinds.Pod.Kind && e.Reason == "BackOff") ||
		(e.Message != "" && strings.Contains(reported, e.Message))
}

// Summarize returns Summary with the state of the object, such as "0 of 1 Pods ready". A known cause comes first.
func (c Cause) Summarize(state string) []string {
	if c.IsKnown() {
		return slices.Insert(slices.Clone(c.Summary), 1, state)
	}
	return slices.Concat([]string{state}, c.Summary)
}
