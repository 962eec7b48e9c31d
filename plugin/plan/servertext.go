package plan

import (
	"regexp"
	"strings"
)

// reasonLimit limits one reason of the server, in bytes. Some contain a diff of complete Pods.
const reasonLimit = 2000

// Shorten cuts a text of the server that is too long to read.
func Shorten(text string) string {
	if len(text) <= reasonLimit {
		return text
	}
	return strings.ToValidUTF8(text[:reasonLimit], "") + " …"
}

// valueStart matches the start of a value in JSON, or in the Go syntax of older servers.
var valueStart = regexp.MustCompile(`^(&?[\w.]*["{(\[]|(-?\d\S*|true|false|null|<nil>)(: |$))`)

// WithoutValue returns the reason in "Invalid value: VALUE: REASON". Both parts may contain colons.
// Messages without a value are returned unchanged.
func WithoutValue(message string) string {
	rest, ok := strings.CutPrefix(message, "Invalid value: ")
	if !ok || !valueStart.MatchString(rest) {
		return message
	}
	depth, quoted := 0, false
	for i := 0; i < len(rest); i++ {
		switch c := rest[i]; {
		case c == '"':
			quoted = !quoted
		case quoted && c == '\\':
			i++
		case quoted:
		case c == '{' || c == '[' || c == '(':
			depth++
		case c == '}' || c == ']' || c == ')':
			depth--
		case depth == 0 && strings.HasPrefix(rest[i:], ": "):
			return rest[i+2:]
		}
	}
	return "invalid value"
}
