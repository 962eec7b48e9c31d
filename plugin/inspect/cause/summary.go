package cause

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// errorLine matches a log line that probably names the reason of a crash.
var errorLine = regexp.MustCompile(`(?i)^\S.*\b(panic|fatal|\w*error|\w*exception)\b|^(panic|fatal|\w*error|\w*exception)\b`)

// summarizePod returns the Summary for a Pod. first describes its trouble.
func summarizePod(t readiness.Trouble, first string, remarks, log []string) []string {
	pod := "Pod " + t.Pod.GetName()
	heading := "the end of the log of " + pod + ":"
	lines := slice.Filter(log, func(line string) bool { return strings.TrimSpace(line) != "" })
	if len(lines) > 0 && t.Ending == readiness.Exited && t.Output == "" {
		first += ": " + strings.TrimSpace(lines[findErrorLine(lines)])
	}
	isShown := func(line string) bool { return strings.HasSuffix(first, ": "+strings.TrimSpace(line)) }
	if slices.ContainsFunc(lines, isShown) {
		lines = slices.DeleteFunc(lines, isShown)
		heading = "other lines in the log of " + pod + ":"
	}
	out := append([]string{first}, remarks...)
	if len(lines) == 0 {
		return append(out, "in "+pod)
	}
	out = append(out, heading)
	for _, line := range lines {
		out = append(out, "  "+line)
	}
	return out
}

// findErrorLine returns the last line that names an error, or else the last line. Indented lines
// are frames of a stack trace.
func findErrorLine(lines []string) int {
	for i, line := range slices.Backward(lines) {
		if errorLine.MatchString(line) {
			return i
		}
	}
	return len(lines) - 1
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
