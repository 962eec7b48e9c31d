package host

import (
	"context"
	"errors"
	"fmt"
	"strings"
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

// Refuse returns an error with the ending Refused.
func Refuse(format string, args ...any) error {
	return &Error{Ending: Refused, Err: fmt.Errorf(format, args...)}
}

// Unwritten adds the promise that a command has ended before its first write. The text of err may begin with a line
// break.
func Unwritten(err error) error {
	separator := " "
	if strings.HasPrefix(err.Error(), "\n") {
		separator = ""
	}
	return fmt.Errorf("nothing was written:%s%w", separator, err)
}

// IsRefused reports whether a run has refused something. An interrupted run hasn't.
func IsRefused(ctx context.Context, err error) bool {
	var e *Error
	return ctx.Err() == nil && errors.As(err, &e) && e.Ending == Refused
}

// RepeatError repeats reasons that a plan has, or causes that the events of a run have.
type RepeatError struct {
	Err error
	// Brief is the text for a user who has seen them.
	Brief string
	// Cause is the cause without its events and log. It is empty for the reasons of a plan.
	Cause string
}

// Error returns the complete text.
func (e *RepeatError) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e *RepeatError) Unwrap() error { return e.Err }

// Seen says what the user has seen before an error.
type Seen struct {
	// Reasons are those of the plan.
	Reasons bool
	// Causes stay on the screen right above the error. Details were printed somewhere in a log.
	Causes, Details bool
}

// Shorten returns an error whose text omits what the user has seen.
func Shorten(err error, seen Seen) error {
	repeat, ok := errors.AsType[*RepeatError](err)
	var text string
	switch {
	case !ok:
		return err
	case repeat.Cause == "" && seen.Reasons, repeat.Cause != "" && seen.Causes:
		text = repeat.Brief
	case repeat.Cause != "" && seen.Details:
		text = repeat.Cause
	default:
		return err
	}
	return shortenedError{err, strings.Replace(err.Error(), repeat.Error(), text, 1)}
}

// KeepDetails returns an error that Shorten leaves as it is, since the user hasn't seen its plan.
func KeepDetails(err error) error { return &RepeatError{Err: err, Brief: err.Error()} }

type shortenedError struct {
	err  error
	text string
}

func (e shortenedError) Error() string { return e.text }
func (e shortenedError) Unwrap() error { return e.err }
