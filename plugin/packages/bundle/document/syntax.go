package document

import (
	"bytes"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// SyntaxError is a mistake in the syntax of a JSON or YAML text.
type SyntaxError struct {
	// Line and Column count from 1 in the whole text. 0 means unknown.
	Line, Column int
	// Text describes the mistake.
	Text string
}

// Error returns "line 3, column 7: text".
func (e *SyntaxError) Error() string {
	switch {
	case e.Line == 0:
		return e.Text
	case e.Column == 0:
		return fmt.Sprintf("line %d: %s", e.Line, e.Text)
	}
	return fmt.Sprintf("line %d, column %d: %s", e.Line, e.Column, e.Text)
}

// syntaxAt returns an error for a byte offset in data.
func syntaxAt(data []byte, offset int64, text string) *SyntaxError {
	before := data[:min(max(offset, 0), int64(len(data)))]
	start := bytes.LastIndexByte(before, '\n') + 1
	return &SyntaxError{
		Line:   bytes.Count(before, []byte("\n")) + 1,
		Column: utf8.RuneCount(before[start:]) + 1,
		Text:   text,
	}
}

// checkText rejects invalid UTF-8 and NUL bytes. Decoders silently replace invalid UTF-8, which
// would change values.
func checkText(data []byte) error {
	for i := 0; i < len(data); {
		r, size := utf8.DecodeRune(data[i:])
		if r == utf8.RuneError && size == 1 {
			return syntaxAt(data, int64(i), "not UTF-8")
		}
		if r == 0 {
			return syntaxAt(data, int64(i), "unexpected NUL byte")
		}
		i += size
	}
	return nil
}

// withoutMark removes the byte order mark that some editors write.
func withoutMark(data []byte) []byte {
	return bytes.TrimPrefix(data, []byte("\uFEFF"))
}

// isBlank reports whether data has only white space.
func isBlank(data []byte) bool { return len(bytes.TrimSpace(data)) == 0 }

// yamlFault converts an error of the YAML decoder to a *SyntaxError. It keeps only the first
// line of the message, because the others may quote the input.
func yamlFault(err error, firstLine int) *SyntaxError {
	text := strings.TrimPrefix(err.Error(), "error converting YAML to JSON: ")
	text = strings.TrimPrefix(strings.TrimPrefix(text, "yaml: "), "unmarshal errors:\n  ")
	text, _, _ = strings.Cut(text, "\n")
	fault := &SyntaxError{Text: "not YAML: " + text}
	if found := yamlLine.FindStringSubmatch(text); found != nil {
		line, _ := strconv.Atoi(found[1])
		fault.Line = line + firstLine - 1
		fault.Text = "not YAML: " + found[2]
	}
	return fault
}

var yamlLine = regexp.MustCompile(`^line (\d+): (.*)$`)
