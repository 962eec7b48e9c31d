package hook

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
)

// Effects holds the targets that receive a hook's output.
type Effects struct {
	// Values are the values before the patch.
	Values map[string]any
	// CheckValues validates the patched values, for example by their schema. Nil accepts all
	// values.
	CheckValues func(values map[string]any) error
	// Objects carries out the operations on objects.
	Objects Sink
}

// Taken is the outcome of Result.Take.
type Taken struct {
	// Values are the values after the run, or the previous values if Take failed.
	Values map[string]any
	// Changed reports whether the values differ from the previous values.
	Changed bool
}

// Take applies a result: operations on objects first, then values. It drops metrics, as Deckhouse
// does for applications.
//
// Take computes and validates the new values first. If the patch can't be applied or the schema
// rejects the values, it changes no objects. Take tries all operations and
// joins their errors. If one fails, the values stay unchanged, and the other operations aren't
// rolled back.
func (r Result) Take(ctx context.Context, e Effects) (Taken, error) {
	before := Taken{Values: e.Values}
	values, err := r.Patch.Apply(e.Values)
	if err != nil {
		return before, r.fault(err)
	}
	changed := !object.Equal(values, e.Values)
	if changed && e.CheckValues != nil {
		if err := e.CheckValues(values); err != nil {
			return before, r.fault(fmt.Errorf("invalid values after the patch: %w", err))
		}
	}
	if err := r.Operate(ctx, e.Objects); err != nil {
		return before, err
	}
	return Taken{Values: values, Changed: changed}, nil
}

// Operate carries out only the operations on objects. Use it for a failed run, whose metrics
// and values don't count.
func (r Result) Operate(ctx context.Context, sink Sink) error {
	var failures []error
	if sink == nil && len(r.Operations) > 0 {
		return r.fault(errors.New("no target is configured for its operations on objects"))
	}
	for _, o := range r.Operations {
		if ctx.Err() != nil {
			failures = append(failures, fmt.Errorf("skipped %s and all later operations: %w", o, context.Cause(ctx)))
			break
		}
		if err := sink.Do(ctx, o); err != nil {
			failures = append(failures, r.nameOperation(o, err))
		}
	}
	if len(failures) == 0 {
		return nil
	}
	return r.fault(errors.Join(failures...))
}

// nameOperation adds the operation to an error that doesn't name it yet.
func (r Result) nameOperation(o output.Operation, err error) error {
	var already *OperationError
	if errors.As(err, &already) {
		return err
	}
	return &OperationError{Operation: o, Err: err, masker: r.Masker}
}

// OperationError is an operation that failed.
type OperationError struct {
	Operation output.Operation
	Err       error

	masker mask.Masker
}

// Error names the operation, the object and the cause. It removes the values of Secrets in the
// operation, because servers quote requests in their answers.
func (e *OperationError) Error() string {
	return e.Operation.String() + ": " + e.masker.ScrubAnswer(e.Err.Error(), output.Bodies([]output.Operation{e.Operation})...)
}

func (e *OperationError) Unwrap() error { return e.Err }

func (r Result) fault(err error) *Error { return &Error{Hook: r.Hook.ID, Err: err} }
