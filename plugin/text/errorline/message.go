package errorline

import (
	"slices"
	"strings"
)

// maxQuotedLines limits the lines of a message.
const maxQuotedLines = 4

// FindMessage returns the indexes of the lines that state the error: the result of Find, and the next lines of the same
// message. The result is empty if all lines are blank.
func FindMessage(lines []string, hasEnded bool) []int {
	first := Find(lines, hasEnded)
	if first < 0 {
		return nil
	}
	m := message{lines: cleanLines(lines), first: first, hasEnded: hasEnded}
	m.frames = findFrames(m.lines)
	quoted := []int{first}
	for i := first + 1; i < len(lines) && len(quoted) < maxQuotedLines; i++ {
		line := m.lines[i]
		if isDecoration(line) {
			continue
		}
		if m.frames[i] != noFrame || !m.includes(i) {
			break
		}
		quoted = append(quoted, i)
	}
	return quoted
}

// message is a log with the first line of its error.
type message struct {
	lines    []string
	frames   []int
	first    int
	hasEnded bool
}

// includes reports whether a line continues the message. The lines before it must do so too.
func (m message) includes(i int) bool {
	line := m.lines[i]
	switch {
	case detail.MatchString(line):
		return true
	case timestamp.MatchString(line), announcement.MatchString(line), m.lines[m.first] == line:
		return false
	case m.isAboveStack(i):
		return true
	case isLogged(line), shutdown.MatchString(line), aftermath.MatchString(line):
		return false
	}
	return m.isOpenAt(i)
}

// isAboveStack reports whether a line stands between an exception and its frames.
func (m message) isAboveStack(i int) bool {
	for ; i < len(m.lines); i++ {
		switch {
		case m.frames[i] != noFrame:
			return true
		case timestamp.MatchString(m.lines[i]), announcement.MatchString(m.lines[i]), exception.MatchString(m.lines[i]):
			return false
		}
	}
	return false
}

// isOpenAt reports whether the message is likely to go on in a line that has no mark of its own.
func (m message) isOpenAt(i int) bool {
	head := m.lines[m.first]
	isException := exception.MatchString(head)
	hasDetails := i+1 < len(m.lines) && isIndented(m.lines[i+1])
	switch {
	case strings.HasSuffix(head, ":"), isException && hasDetails:
		return true
	case m.lines[i-1] == "":
		return false
	}
	return timestamp.MatchString(head) || (isException && m.hasEnded) // a logger dates only the first line of a message
}

// ListContext returns the sorted indexes of a message and of the lines that are worth showing with it. It leaves out
// blank lines, all frames but the two nearest, and lines that repeat a nearer one at another time.
func ListContext(lines []string, message []int) []int {
	cleaned := cleanLines(lines)
	frames := findFrames(cleaned)
	nearest := listNearestFrames(frames, message)
	kept := slices.Clone(message)
	seen := map[string]bool{}
	for _, i := range sortByDistance(len(lines), message) {
		text := timestamp.ReplaceAllString(lines[i], "")
		switch {
		case slices.Contains(message, i), cleaned[i] == "":
		case slices.Contains(nearest, frames[i]), frames[i] == noFrame && !seen[text]:
			kept = append(kept, i)
		}
		seen[text] = true
	}
	slices.Sort(kept)
	return kept
}

// sortByDistance returns all indexes of a log, and starts with those of the message.
func sortByDistance(count int, message []int) []int {
	measure := func(i int) int { return max(message[0]-i, i-message[len(message)-1], 0) }
	all := make([]int, count)
	for i := range all {
		all[i] = i
	}
	slices.SortStableFunc(all, func(a, b int) int { return measure(a) - measure(b) })
	return all
}

func cleanLines(lines []string) []string {
	cleaned := make([]string, len(lines))
	for i, line := range lines {
		cleaned[i] = cleanLine(line)
	}
	return cleaned
}

func isIndented(line string) bool {
	return strings.HasPrefix(line, " ") || strings.HasPrefix(line, "\t")
}

// isDecoration reports whether a line is blank, or only has a rule or a bracket.
func isDecoration(line string) bool { return strings.Trim(line, " \t-=*~^{}[]") == "" }

func isLogged(line string) bool {
	_, hasLevel := readLevel(line)
	return hasLevel
}
