package printers

import (
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Clean makes untrusted text safe to print on one line. It replaces control and format
// characters (terminal escapes, carriage returns, bidirectional overrides, zero-width
// spaces) and invalid UTF-8 with escapes as in Go. Tabs stay, because values use them
// for indentation. It also escapes the start of a command for a CI system.
func Clean(s string) string {
	if isPlain(s) {
		return s
	}
	return escape(s, true)
}

// CleanCell does the same as clean, but also escapes tabs. It is for table cells and
// messages, where a tab would break the columns.
func CleanCell(s string) string {
	if isPlain(s) && !strings.Contains(s, "\t") {
		return s
	}
	return escape(s, false)
}

// isPlain reports whether a text only has printable ASCII and tabs. Nearly every line
// does, so this check avoids most of the work.
func isPlain(s string) bool {
	for i := range len(s) {
		if (s[i] < ' ' && s[i] != '\t') || s[i] > '~' {
			return false
		}
	}
	return !isCommand(s) && !strings.Contains(s, "##")
}

// command matches a line that GitHub Actions and similar systems run as a command, even indented.
var command = regexp.MustCompile(`^[\s\x{3000}]*::[\w-]+(\s.*)?::`)

// inlineCommand matches GitHub's older form, and those of Azure Pipelines and TeamCity. They work anywhere in a line.
var inlineCommand = regexp.MustCompile(`(?i)##((?:vso|teamcity)?\[)`)

func isCommand(s string) bool { return strings.Contains(s, "::") && command.MatchString(s) }

func escape(s string, keepTabs bool) string {
	var b strings.Builder
	b.Grow(len(s) + 8)
	for i := 0; i < len(s); {
		r, size := utf8.DecodeRuneInString(s[i:])
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, s[i])
		case object.IsVisible(r) || (r == '\t' && keepTabs):
			b.WriteString(s[i : i+size])
		default:
			b.WriteString(escapeRune(r))
		}
		i += size
	}
	text := inlineCommand.ReplaceAllString(b.String(), `#\x23$1`)
	if isCommand(text) {
		return strings.Replace(text, ":", escapeRune(':'), 1)
	}
	return text
}

func escapeRune(r rune) string {
	switch r {
	case '\n':
		return `\n`
	case '\r':
		return `\r`
	case '\t':
		return `\t`
	}
	switch {
	case r < 0x80:
		return fmt.Sprintf(`\x%02x`, r)
	case r <= 0xffff:
		return fmt.Sprintf(`\u%04x`, r)
	}
	return fmt.Sprintf(`\U%08x`, r)
}

// Message escapes an error or a warning for stderr. Such texts quote files and servers,
// and must not control the terminal. Line breaks stay.
func Message(text string) string {
	if isPlain(text) {
		return text
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = Clean(strings.TrimSuffix(line, "\r"))
	}
	return strings.Join(lines, "\n")
}

// paletteSequence matches the sequences of a Palette: bold, reverse, six colours, and their ends. None hides text.
var paletteSequence = regexp.MustCompile(`\x1b\[(?:(?:[017]|2[27]|3[1-6]);)*(?:[017]|2[27]|3[1-6])?m`)

// EscapeOutput is the last step before text for people is written. It escapes each line like Clean, and leaves
// escaped text as it is. With hasColors, the sequences of a Palette stay.
func EscapeOutput(text string, hasColors bool) string {
	if isPlain(text) || !hasColors {
		return Message(text)
	}
	var b strings.Builder
	start := 0
	for _, at := range paletteSequence.FindAllStringIndex(text, -1) {
		b.WriteString(Message(text[start:at[0]]))
		b.WriteString(text[at[0]:at[1]])
		start = at[1]
	}
	b.WriteString(Message(text[start:]))
	return b.String()
}

// CleanParagraph escapes a text with several lines, such as a server's error. It
// indents all lines except the first, so that none begins at the left edge.
func CleanParagraph(s, indent string) string {
	lines := strings.Split(strings.TrimRight(s, "\n"), "\n")
	for i, line := range lines {
		lines[i] = Clean(strings.TrimSuffix(line, "\r"))
	}
	return strings.Join(lines, "\n"+indent)
}
