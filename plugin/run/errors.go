package run

import (
	"context"
	"errors"
	"fmt"
)

// Ending describes how a run with an error has ended.
type Ending int

// An error without an Ending is a failure.
const (
	// Failed means that an error happened.
	Failed Ending = iota
	// Refused means that the run stopped on purpose, because of a guard or a conflict.
	Refused
	// Interrupted means that the user stopped the run.
	Interrupted
)

// Error is an error with an Ending. If errors are nested, the outermost Ending counts.
type Error struct {
	Ending Ending
	Err    error
}

// Error returns the text of the wrapped error.
func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e *Error) Unwrap() error { return e.Err }

func refusal(format string, args ...any) error {
	return &Error{Refused, fmt.Errorf(format, args...)}
}

// isRefused reports whether a run has refused something. An interrupted run hasn't.
func isRefused(ctx context.Context, err error) bool {
	var e *Error
	return ctx.Err() == nil && errors.As(err, &e) && e.Ending == Refused
}

// changedRecordError reports that another run wrote a record between the plan and the
// lock of this run.
type changedRecordError struct {
	manifest string
	// isExpected is set if the command itself may have made the change.
	isExpected bool
}

// Error names the manifest and tells the user to run the command again.
func (e *changedRecordError) Error() string {
	return fmt.Sprintf("the record of manifest %s changed since the diff, so nothing was applied: run the command again", e.manifest)
}
