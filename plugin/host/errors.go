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

// IsRefused reports whether a run has refused something. An interrupted run hasn't.
func IsRefused(ctx context.Context, err error) bool {
	var e *Error
	return ctx.Err() == nil && errors.As(err, &e) && e.Ending == Refused
}

// RepeatError repeats reasons that a plan has, or causes that the events of a run have.
type RepeatError struct {
	Err error
	// Brief is the text for a user who has seen them.
	Brief   string
	IsCause bool
}

// Error returns the complete text.
func (e *RepeatError) Error() string { return e.Err.Error() }

// Unwrap returns the wrapped error.
func (e *RepeatError) Unwrap() error { return e.Err }

// Shorten returns an error whose text omits what the user has seen.
func Shorten(err error, sawReasons, sawCauses bool) error {
	repeat, ok := errors.AsType[*RepeatError](err)
	if !ok || repeat.IsCause && !sawCauses || !repeat.IsCause && !sawReasons {
		return err
	}
	return shortenedError{err, strings.Replace(err.Error(), repeat.Error(), repeat.Brief, 1)}
}

type shortenedError struct {
	err  error
	text string
}

func (e shortenedError) Error() string { return e.text }
func (e shortenedError) Unwrap() error { return e.err }
