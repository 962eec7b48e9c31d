package hooklog

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Format returns output with each JSON log line as "LEVEL message key=value". A stack trace follows
// on its own lines. A panic that module-sdk has logged looks as in any Go program. Other lines are unchanged.
func Format(output string) string {
	lines := strings.Split(output, "\n")
	for i, line := range lines {
		lines[i] = formatLine(line)
	}
	return strings.Join(lines, "\n")
}

// FormatLines does the same as Format for a list. It leaves out empty lines.
func FormatLines(lines []string) []string {
	text := Format(strings.Join(lines, "\n"))
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
}

// entry has the fields of a JSON log line.
type entry map[string]json.RawMessage

func formatLine(line string) string {
	if recovered := ParsePanic(line); recovered != nil {
		return strings.TrimSpace(panicPrefix + recovered.Value + "\n" + recovered.Stack)
	}
	var e entry
	if json.Unmarshal([]byte(line), &e) != nil {
		return line
	}
	message := e.take("msg", "message")
	if message == "" {
		return line // the hook prints data
	}
	level := strings.ToUpper(e.take("level", "levelname", "severity"))
	e.take("time", "ts", "timestamp") // every view has its own time
	return strings.TrimSpace(level + " " + message + e.formatFields())
}

// take removes the first existing key, and returns its value as text.
func (e entry) take(keys ...string) string {
	for _, key := range keys {
		raw, exists := e[key]
		if !exists {
			continue
		}
		delete(e, key)
		var text string
		if json.Unmarshal(raw, &text) != nil {
			return string(raw)
		}
		return text
	}
	return ""
}

func (e entry) formatFields() string {
	var inline, below strings.Builder
	for _, key := range slices.Sorted(maps.Keys(e)) {
		isText := e[key][0] == '"'
		value := e.take(key)
		switch {
		case strings.Contains(value, "\n"):
			below.WriteString("\n" + key + ":\n" + strings.TrimRight(value, "\n"))
		case isText && strings.ContainsAny(value, ` ="`):
			inline.WriteString(" " + key + "=" + strconv.Quote(value))
		default:
			inline.WriteString(" " + key + "=" + cmp.Or(value, `""`))
		}
	}
	return inline.String() + below.String()
}
