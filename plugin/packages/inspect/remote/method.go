package remote

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

// Method is the kind of connection to a controller, which --via selects.
type Method string

// The methods.
const (
	// Socket queries a controller on this machine.
	Socket Method = "socket"
	// Exec queries a controller in a Pod of the cluster.
	Exec Method = "exec"
	// Deckhouse queries Deckhouse with its own commands.
	Deckhouse Method = "deckhouse"
)

// Methods lists all methods, in the order in which they are tried.
func Methods() []Method { return []Method{Socket, Exec, Deckhouse} }

// Names lists the names of all methods, for messages and completion.
func Names() []string {
	var names []string
	for _, w := range Methods() {
		names = append(names, string(w))
	}
	return names
}

// ParseMethod parses the name of a method. "" means the first method that finds a controller.
func ParseMethod(text string) (Method, error) {
	if text != "" && !slices.Contains(Methods(), Method(text)) {
		return "", fmt.Errorf("wanted %s, found %q", strings.Join(Names(), ", "), text)
	}
	return Method(text), nil
}

// AbsentError means that one method found no controller.
type AbsentError struct {
	Method Method
	// Why is the reason, without a final period.
	Why string
	// Advice is a sentence about what to do, without a final period. It may be empty.
	Advice string
	// IsDown is set if the controller exists, but doesn't run at the moment.
	IsDown bool
	// Err is the cause. It may be nil.
	Err error
}

// Error returns the reason, and the advice on a separate line.
func (e *AbsentError) Error() string {
	if e.Advice == "" {
		return e.Why
	}
	return e.Why + "\n" + e.Advice
}

func (e *AbsentError) Unwrap() error { return e.Err }

// NoControllerError means that no method found a controller.
type NoControllerError struct{ Absent []*AbsentError }

// Error lists the reason for each method, and what to do.
func (e *NoControllerError) Error() string {
	var reasons []string
	advice := ""
	for _, a := range e.Absent {
		reasons = append(reasons, string(a.Method)+": "+a.Why)
		if a.Advice != "" {
			advice += "\n" + a.Advice
		}
	}
	return fmt.Sprintf("no packages controller found (%s): start one with \"packages controller\", "+
		"or run a package from its directory with \"packages dev\"%s",
		strings.Join(reasons, "; "), advice)
}

// IsAbsent reports whether an error means that no controller was found.
func IsAbsent(err error) bool {
	var local *debug.NoControllerError
	var none *NoControllerError
	var one *AbsentError
	return errors.As(err, &local) || errors.As(err, &none) || errors.As(err, &one)
}

// FindFunc searches for a controller with one method. It returns an *AbsentError if it finds no controller.
type FindFunc func(ctx context.Context) (debug.Transport, error)

// Choose uses the requested method. If wanted is "", it uses the first of Methods that finds a
// controller. It stops if a controller exists but can't be queried. Choose returns the *AbsentError
// of the requested method, a *NoControllerError, or the error that stopped the search.
func Choose(ctx context.Context, wanted Method, finders map[Method]FindFunc) (debug.Transport, error) {
	if wanted != "" {
		return finders[wanted](ctx)
	}
	none := &NoControllerError{}
	for _, method := range Methods() {
		found, err := finders[method](ctx)
		var absent *AbsentError
		if !errors.As(err, &absent) {
			return found, err
		}
		none.Absent = append(none.Absent, absent)
	}
	return nil, none
}
