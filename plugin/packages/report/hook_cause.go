package report

import "fmt"

// HookCause is the reason why a run of a hook has failed.
type HookCause struct {
	// Place is FILE:LINE, or the hook if the line is unknown.
	Place   string `json:"place"`
	Message string `json:"message"`
	// ExitCode is set if Message is only the last line of the output.
	ExitCode int `json:"exitCode,omitempty"`
	// IsBreakpoint means that a debugger has ended the hook, for example because it had no input.
	IsBreakpoint bool `json:"breakpoint,omitempty"`
}

// String returns the place and the message.
func (c HookCause) String() string {
	switch {
	case c.IsBreakpoint:
		return c.Place + ": the hook quit at a breakpoint"
	case c.ExitCode != 0:
		return fmt.Sprintf("%s: %s (exit code %d)", c.Place, c.Message, c.ExitCode)
	}
	return c.Place + ": " + c.Message
}
