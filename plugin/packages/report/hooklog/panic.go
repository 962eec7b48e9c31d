package hooklog

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
)

// panicMessage is the message of the log line that module-sdk prints after a panic.
const panicMessage = "panic recover"

// PanicError is a panic that module-sdk has recovered from. The SDK logs it, and exits with code 0.
type PanicError struct {
	// Value is the argument of panic. Stack is the stack trace in Go's format.
	Value string
	Stack string
}

// Error returns the value and the location of the panic.
func (e *PanicError) Error() string {
	location := e.Location()
	if location == "" {
		return panicPrefix + e.Value
	}
	return fmt.Sprintf("panic: %s (%s)", e.Value, location)
}

// stackFrame matches the function and the FILE:LINE of a frame.
var stackFrame = regexp.MustCompile(`(?m)^(\S.*)\n\t(.+:\d+)`)

// Location returns FILE:LINE of the code that panicked, or "" if the stack doesn't show it.
func (e *PanicError) Location() string {
	location := ""
	for _, frame := range stackFrame.FindAllStringSubmatch(e.Stack, -1) {
		function := frame[1]
		isRuntime := strings.HasPrefix(function, "runtime.") || strings.HasPrefix(function, "internal/runtime/")
		switch {
		case strings.HasPrefix(function, "panic("): // the earlier frames only handle the panic
			location = ""
		case location == "" && !isRuntime:
			location = frame[2]
		}
	}
	return location
}

// ParsePanic returns the panic in a log line of module-sdk, or nil for any other line. It masks nothing.
func ParsePanic(line string) *PanicError {
	if !strings.Contains(line, panicMessage) {
		return nil
	}
	var entry struct {
		Message string `json:"msg"`
		Panic   *struct {
			Value json.RawMessage `json:"error"`
			Stack string          `json:"stacktrace"`
		} `json:"panic"`
	}
	start := max(0, strings.Index(line, `{"level"`)) // the hook's own output may lack its last newline
	if err := json.Unmarshal([]byte(line[start:]), &entry); err != nil {
		return nil
	}
	if entry.Message != panicMessage || entry.Panic == nil {
		return nil
	}
	found := &PanicError{Stack: entry.Panic.Stack}
	if err := json.Unmarshal(entry.Panic.Value, &found.Value); err != nil {
		found.Value = string(entry.Panic.Value) // the value isn't a string
	}
	return found
}
