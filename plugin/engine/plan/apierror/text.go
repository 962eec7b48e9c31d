package apierror

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// maxReasonBytes limits one reason of the server, in bytes. Some contain a diff of complete Pods.
const maxReasonBytes = 2000

// Shorten cuts a text of the server that is too long to read.
func Shorten(text string) string {
	if len(text) <= maxReasonBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxReasonBytes], "") + " …"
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
	depth := 0
	quoted := false
	for i := 0; i < len(rest); i++ {
		c := rest[i]
		switch {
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

// ownName matches the prefix of most refusals.
var ownName = regexp.MustCompile(`^\S+ "[^"]*" is (forbidden|invalid): `)

// Message returns the server's message without the name of the object.
func Message(err error) string {
	text := err.Error()
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		text = status.Status().Message
	}
	return ownName.ReplaceAllString(text, "")
}

// Advice returns the next step for a refusal of the server, to append to its text. It is empty for
// most errors.
func Advice(err error, body map[string]any) string {
	if IsNamespaceMissing(err) {
		return ": check its name, create it, or add it to the files"
	}
	return SizeSuffix(err, body)
}

// SizeSuffix returns a message suffix with the size of the sent object if err refuses it as too
// large. Otherwise it returns "".
func SizeSuffix(err error, send map[string]any) string {
	if err == nil || !IsTooLarge(err) {
		return ""
	}
	text, encodeErr := object.EncodeJSON(send)
	if encodeErr != nil {
		return ""
	}
	return fmt.Sprintf("; the sent object has %d bytes", len(text))
}
