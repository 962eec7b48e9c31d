package cause

import (
	"regexp"
	"slices"
	"strings"
)

// errorLine matches a log line that probably names the reason of a crash.
var errorLine = regexp.MustCompile(`(?i)^\S.*\b(panic|fatal|\w*error|\w*exception)\b|^(panic|fatal|\w*error|\w*exception)\b`)

// summarizePod returns the Summary for a Pod. warnings and log are lines of Details.
func (c Cause) summarizePod(warnings, log []string) []string {
	first, pod := c.Trouble.Reason, "Pod "+c.Pod.GetName()
	var lines, unread []string
	for _, line := range log {
		if text, isLog := strings.CutPrefix(line, logPrefix(c.Pod.GetName(), c.Trouble.Container)); !isLog {
			unread = append(unread, line)
		} else if strings.TrimSpace(text) != "" {
			lines = append(lines, text)
		}
	}
	heading := "the end of the log of " + pod + ":"
	if len(lines) > 0 && c.Trouble.Exited && !c.Trouble.OOMKilled {
		at := findErrorLine(lines)
		first, heading = first+": "+strings.TrimSpace(lines[at]), "other lines in the log of "+pod+":"
		lines = slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return line == lines[at] })
	}
	out := slices.Concat([]string{first}, slices.DeleteFunc(slices.Clone(warnings), c.isRepetition), unread)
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

// isRepetition reports whether the line of an event adds nothing to the trouble of the Pod.
func (c Cause) isRepetition(event string) bool {
	reason, message, _ := strings.Cut(event, ": ")
	return reason == "event BackOff" || strings.Contains(c.Trouble.Reason, strings.TrimPrefix(message, "Error: "))
}

// HasLog reports whether the container in trouble has run.
func (c Cause) HasLog() bool {
	return c.Trouble.Container != "" && (c.Trouble.Exited || c.Trouble.Waiting == "")
}
