package printers

import (
	"regexp"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// Wrap breaks the lines of an escaped text between words. The text may have colours. The rest of a
// line is indented by hang more than its start, or stands below its value if the line is an aligned
// field. See FindLines for the texts that stay whole.
func Wrap(text string, columns, hang int) []string {
	var out []string
	for line := range strings.SplitSeq(text, "\n") {
		plain := ansi.Strip(line)
		if ansi.StringWidth(plain) <= columns {
			out = append(out, line)
			continue
		}
		indent := min(max(len(plain)-len(strings.TrimLeft(plain, " "))+hang, len(fieldLabel.FindString(plain))), columns/2)
		for i, span := range FindLines(plain, columns, indent) {
			out = append(out, strings.Repeat(" ", min(i, 1)*indent)+cutPainted(line, span))
		}
	}
	return out
}

var (
	colorSequence = regexp.MustCompile("\x1b\\[[0-9;]*m")
	fieldLabel    = regexp.MustCompile(`^ *\w[\w ]*: {2,}`)
)

// cutPainted returns a span of the visible text. It keeps all colour sequences, so that each line
// starts and ends its own colours.
func cutPainted(line string, span Span) string {
	var b strings.Builder
	sequences := append(colorSequence.FindAllString(line, -1), "")
	for i, text := range colorSequence.Split(line, -1) {
		from := max(span.From, 0)
		to := min(span.To, len(text))
		if from < to {
			b.WriteString(text[from:to])
		}
		b.WriteString(sequences[i])
		span = Span{span.From - len(text), span.To - len(text)}
	}
	return b.String()
}

// Span is a range of bytes in a text.
type Span struct{ From, To int }

// FindLines returns the lines of a text without colours. All lines but the first leave room for an
// indentation. The blanks at a break belong to no line. A URL, an absolute path and a command stay
// whole even if they are too long, so that the user can copy them.
func FindLines(text string, columns, indent int) []Span {
	commands := shell.FindCommands(text)
	if slices.Contains(commands, shell.Span{From: len(nextLabel.FindString(text)), To: len(text)}) {
		return []Span{{0, len(text)}}
	}
	var out []Span
	line := Span{}
	room := columns
	fits := func(to int) bool { return ansi.StringWidth(text[line.From:to]) <= room }
	next := func(from int) {
		out = append(out, line)
		line = Span{from, from}
		room = max(columns-indent, 2)
	}
	for at := 0; strings.TrimLeft(text[at:], " ") != ""; at = line.To {
		from := len(text) - len(strings.TrimLeft(text[at:], " "))
		length, isWhole := measureWord(text, from, commands)
		if line.To > line.From && !fits(from+length) {
			next(from)
		}
		for !isWhole {
			end := line.From + BreakAt(text[line.From:from+length], room)
			if end == from+length {
				break
			}
			line.To = line.From + len(strings.TrimRight(text[line.From:end], " "))
			next(end)
		}
		line.To = from + length
	}
	return append(out, line)
}

var (
	// word also matches a number with its noun, and a kind with its object.
	word = regexp.MustCompile(`^(?:\(?\d+ (?:to )?[a-z]|[A-Z][\w.-]* [a-z0-9-]+/)?[^ ]*`)
	// address matches a URL or an absolute path.
	address = regexp.MustCompile(`^[("']?(?:[a-z+]+://|/[\w.-]+/)`)
	// nextLabel stays on the line of its command.
	nextLabel = regexp.MustCompile(`^(?:Next|Logs|Status): `)
)

// measureWord returns the length of the word at a position, or of the command that starts in this word.
func measureWord(text string, from int, commands []shell.Span) (length int, isWhole bool) {
	length = len(word.FindString(text[from:]))
	for _, command := range commands {
		if command.From >= from && command.From < from+length {
			punctuation, _, _ := strings.Cut(text[command.To:], " ")
			return command.To + len(punctuation) - from, true
		}
	}
	return length, address.MatchString(text[from:])
}

// BreakAt returns the number of bytes for a line of a value, in which every blank counts.
func BreakAt(text string, columns int) int {
	end := CountFittingBytes(text, columns)
	for _, marks := range []string{" ", ".,/"} {
		i := strings.LastIndexAny(text[:end], marks)
		if end < len(text) && i > end/2 {
			return i + 1
		}
	}
	return end
}

// MiddleCut shortens a name in its middle, since names often differ only at the end.
func MiddleCut(name string, columns int) string {
	width := ansi.StringWidth(name)
	if width <= columns {
		return name
	}
	head := max(columns-2, 0) / 2 // a wide character at the cut may take one more column
	return ansi.Truncate(name, head, "") + "…" + ansi.TruncateLeft(name, width-head, "")
}

// CountFittingBytes returns the length of the start of a text that fits into some columns. It is at least one character.
func CountFittingBytes(text string, columns int) int {
	end := 0
	for end < len(text) {
		cluster, width := ansi.FirstGraphemeCluster(text[end:], ansi.GraphemeWidth)
		columns -= width
		if columns < 0 && end > 0 {
			break
		}
		end += len(cluster)
	}
	return end
}
