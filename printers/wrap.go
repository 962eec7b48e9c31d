package printers

import (
	"regexp"
	"strings"

	"github.com/charmbracelet/x/ansi"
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
	label := nextLabel.FindString(text)
	if label != "" {
		length, isWhole := measureWord(text[len(label):])
		if isWhole && len(label)+length == len(text) {
			return []Span{{0, len(text)}}
		}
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
		length, isWhole := measureWord(text[from:])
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
	// commandStart doesn't match a sentence about a program, such as "kubectl owns the field".
	commandStart = regexp.MustCompile("^[(`\"']?(?:kubectl-tazuna|(?:kubectl|helm|git) (?:-\\S+|tazuna|annotate|apply|auth|config|create|delete|" +
		"dependency|describe|edit|events|exec|fetch|get|krew|label|logs|patch|registry|repo|rollout|scale|uninstall))\\b")
	argument = regexp.MustCompile(`^ (?:'[^']*'|"[^"]*"|[^ ])+`)
	// nextLabel stays on the line of its command. The name after a nameFlag may look like prose.
	nextLabel = regexp.MustCompile(`^(?:Next|Logs|Status): `)
	nameFlag  = regexp.MustCompile(` (?:-[cen]|--manifest|--context|--as|--record-namespace|tazuna (?:rollback|history|destroy|state drift|state unlock))$`)
	// prose matches the word with which a sentence continues after a command.
	prose = regexp.MustCompile(`^ (?:\(|(?:a|and|first|for|if|in|is|it|lists|or|shows|that|the|them|then|to|when|which|with|without)[,.;:]?(?: |$))`)
)

// measureWord returns the length of the first word, or of the command that starts with it.
func measureWord(text string) (length int, isWhole bool) {
	if !commandStart.MatchString(text) {
		return len(word.FindString(text)), address.MatchString(text)
	}
	length = len(word.FindString(text))
	for !endsClause(text[:length]) && (nameFlag.MatchString(text[:length]) || !prose.MatchString(text[length:])) {
		next := argument.FindString(text[length:])
		if next == "" {
			break
		}
		length += len(next)
	}
	return length, true
}

// endsClause doesn't take the directory "." for a full stop.
func endsClause(text string) bool {
	return strings.ContainsAny(text[len(text)-1:], ",;:.`") && !strings.HasSuffix(text, " .")
}

// BreakAt returns the number of bytes for a line of a value, in which every blank counts.
func BreakAt(text string, columns int) int {
	end := 0
	for end < len(text) {
		cluster, width := ansi.FirstGraphemeCluster(text[end:], ansi.GraphemeWidth)
		columns -= width
		if columns < 0 && end > 0 {
			break
		}
		end += len(cluster)
	}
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
