package errorline

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

const (
	// maxMessageLines limits the lines between the start of an exception and its stack.
	maxMessageLines = 10
	// maxRatedBytes limits the time for a long line.
	maxRatedBytes = 1024
)

var (
	colorCode = regexp.MustCompile("\x1b\\[[0-9;]*m")
	// frame matches a line in a stack of Node.js, Java, .NET, Ruby, Go or PHP, or of native code.
	frame = regexp.MustCompile(`^\s+(at \S|from \S+:\d+)|^goroutine \d+ |^\t\S+\.go:\d+|^#\d+ |^ ?\d+: 0x|^\s+\.\.\. \d+ (more|common)`)
	// detail matches other lines that belong to the line before them.
	detail = regexp.MustCompile(`^(\s|$|[\]}]$|\[signal |(?i:\W*(native )?stack ?trace\W*$)|Emitted 'error' event)|\b(DETAIL|HINT|CONTEXT|STATEMENT): `)
	// sourceMark matches the line after a quote of source code, and after the name of a function in a stack of Go.
	sourceMark = regexp.MustCompile(`^\s*[~^]+$|^\t\S+\.go:\d+`)
	// innerError matches the error that has led to the one before it.
	innerError = regexp.MustCompile(`^Caused by: |^\s+(\[cause\]:|--->) `)
	// indentedException matches an exception that a logger prints below a heading.
	indentedException = regexp.MustCompile(`^\s+[\w.]+(Error|Exception)( \(\w+\))?: `)
	// timestamp matches a date, a time of day, and a field with the seconds since 1970.
	timestamp = regexp.MustCompile(`\d{4}[-/]\d\d[-/]\d\d[T ]?|\d\d:\d\d:\d\d([.,]\d+)?|\b(ts|time|timestamp)"?[=:] ?\d{10}[\d.]*`)
	// announcement matches a line whose error is in the next entry.
	announcement = regexp.MustCompile(`Traceback \(most recent call last\):$|panicked at \S+:$`)
	// crashFooter matches the line with which Node.js ends an uncaught error.
	crashFooter = regexp.MustCompile(`^Node\.js v\d`)
)

// entry is one message of a program, with its stack and its details.
type entry struct {
	// index and text are those of its most telling line.
	index    int
	text     string
	severity severity
	hasStack bool
	// awaitsFrames is set for an inner error until its first frame. Its message may have any length.
	awaitsFrames bool
}

// splitEntries drops the lines before the first entry. They are the rest of a stack.
func splitEntries(lines []string) (all []entry) {
	for i, raw := range lines {
		line := cleanLine(raw)
		isSource := i+1 < len(lines) && sourceMark.MatchString(cleanLine(lines[i+1]))
		next := entry{index: i, text: line, severity: rateLine(line)}
		switch {
		case innerError.MatchString(line):
			next.awaitsFrames = !isIndented(line)
			all = addInnerError(all, next)
		case indentedException.MatchString(line):
			replaceHeading(all, next)
		case frame.MatchString(line):
			all = addStack(all, failure)
		case crashFooter.MatchString(line):
			all = addStack(all, fatal)
		case detail.MatchString(line), isSource && next.severity < failure:
		case len(all) > 0 && announcement.MatchString(all[len(all)-1].text):
			all = addInnerError(all, next)
		default:
			all = append(all, next)
		}
	}
	return all
}

func cleanLine(line string) string {
	line = line[:min(len(line), maxRatedBytes)]
	return strings.TrimRightFunc(colorCode.ReplaceAllString(line, ""), unicode.IsSpace)
}

// addInnerError makes a line the most telling one of the last entry.
func addInnerError(all []entry, inner entry) []entry {
	inner.severity = failure
	inner.hasStack = true
	if len(all) == 0 {
		return []entry{inner}
	}
	last := len(all) - 1
	inner.severity = max(inner.severity, all[last].severity)
	return append(all[:last], inner)
}

// replaceHeading makes an exception the most telling line of the last entry, unless that entry has one.
func replaceHeading(all []entry, below entry) {
	if len(all) == 0 {
		return
	}
	last := &all[len(all)-1]
	if !last.hasStack && !exception.MatchString(last.text) {
		last.index = below.index
		last.text = below.text
	}
}

// addStack raises the entry that a stack belongs to. The entries after it were further lines of its message.
func addStack(all []entry, atLeast severity) []entry {
	if len(all) == 0 {
		return nil
	}
	i := findStackOwner(all)
	all[i].hasStack = true
	all[i].awaitsFrames = false
	all[i].severity = max(all[i].severity, atLeast)
	return all[:i+1]
}

func findStackOwner(all []entry) int {
	for i, e := range slices.Backward(all) {
		if e.awaitsFrames {
			return i
		}
		if e.hasStack || timestamp.MatchString(e.text) {
			break
		}
	}
	last := len(all) - 1
	for i := last; i >= max(last-maxMessageLines, 0); i-- {
		e := all[i]
		switch {
		case e.severity < failure:
		case !e.hasStack && exception.MatchString(e.text):
			return i
		default:
			return last
		}
	}
	return last
}
