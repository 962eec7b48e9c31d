package plan

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ErrUnmarshalable is returned by every attempt to serialise a Plan.
var ErrUnmarshalable = errors.New("a plan holds secret values and can't be serialised: use its report")

// MarshalJSON always returns ErrUnmarshalable.
func (*Plan) MarshalJSON() ([]byte, error) { return nil, ErrUnmarshalable }

// MarshalJSON always returns ErrUnmarshalable.
func (*Object) MarshalJSON() ([]byte, error) { return nil, ErrUnmarshalable }

// InvalidError means that the server refuses a new object.
type InvalidError struct {
	// Lines name file, line, object, field and fault.
	Lines []string
}

// Error returns one line for each fault.
func (e *InvalidError) Error() string { return strings.Join(e.Lines, "\n") }

// LocatedError is the refusal of an update. Its lines name their file and object.
type LocatedError string

// Error returns the lines.
func (e LocatedError) Error() string { return string(e) }

// IsUnserved reports whether an object failed because its kind or version doesn't
// exist in the cluster.
func IsUnserved(err error) bool {
	var none *cluster.ErrNoKind
	return errors.As(err, &none)
}

// Rejection is the server's answer to the dry run of an update.
type Rejection int

// The rejections of an update.
const (
	NotRejected Rejection = iota
	// Denied means that validation, a webhook, a policy or a quota refuses the content.
	Denied
	// Unjudged means that a webhook is down, or that the user lacks a right.
	Unjudged
)

// HelmFailure is the reason why Helm can't write an existing object.
type HelmFailure int

// The zero value means that the plan knows no failure.
const (
	// ImmutableForHelm means that the server only accepts the object as a new one.
	ImmutableForHelm HelmFailure = iota + 1
	// ConflictForHelm means that another manager owns a field that Helm applies.
	ConflictForHelm
	// ForeignToHelm means that the object lacks the marks of the release.
	ForeignToHelm
)

// IsRejected reports whether the server doesn't accept the desired object. A failed request doesn't count, and
// neither does a refusal by a guard of this tool.
func (o *Object) IsRejected() bool {
	_, isInvalid := errors.AsType[*InvalidError](o.Err)
	return isInvalid || IsUnserved(o.Err) || o.DryRun.Rejection != NotRejected || o.Op == OpBlocked
}

// ErrUnreadable is part of Object.Err if the user may not read the object.
var ErrUnreadable = errors.New("can't be compared")

// Failed returns an error for each object that couldn't be planned.
func (p *Plan) Failed() []error {
	var out []error
	for _, o := range p.Objects {
		if o.Err != nil {
			out = append(out, o.Failure())
		}
	}
	return out
}

// Failure returns Err with the name of the object. Err must be set.
func (o *Object) Failure() error {
	var invalid *InvalidError
	if errors.As(o.Err, &invalid) || errors.As(o.Err, new(LocatedError)) {
		return o.Err // its lines have the name
	}
	return fmt.Errorf("%s: %w", o.Ref, o.Err)
}

// HeldAdvice ends the message about a deletion that a failed read holds.
const HeldAdvice = `Run the command again when the API answers, or stop tracking the object with "state forget MANIFEST KIND/NAME --keep-objects"`

// CountHeld counts the deletions that failed reads hold.
func CountHeld(leftover []Leftover) int {
	return len(slice.Filter(leftover, func(l Leftover) bool { return l.IsHeld }))
}

// UncheckedError returns an error if objects are left over because the run couldn't check them.
func UncheckedError(leftover []Leftover) error {
	all := slice.Filter(leftover, func(l Leftover) bool { return l.Unchecked })
	if len(all) == 0 {
		return nil
	}
	first := all[max(slices.IndexFunc(all, func(l Leftover) bool { return l.IsHeld }), 0)]
	actor := "--prune"
	if first.Destroy {
		actor = "destroy"
	}
	err := fmt.Errorf("%s couldn't check %s, which the record keeps. %s %s: %s",
		actor, wording.Count(len(all), "object"), first.Kind, first.Name, first.Reason)
	if first.IsHeld {
		return fmt.Errorf("%w\n%s", err, HeldAdvice)
	}
	return err
}
