package remote

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

// Way is a way to query a controller.
type Way string

// The ways.
const (
	// Socket queries a controller on this machine.
	Socket Way = "socket"
	// Exec queries a controller in a Pod of the cluster.
	Exec Way = "exec"
	// Deckhouse queries Deckhouse with its own commands.
	Deckhouse Way = "deckhouse"
)

// Ways lists all ways, in the order in which they are tried.
func Ways() []Way { return []Way{Socket, Exec, Deckhouse} }

// Names lists the names of all ways, for messages and completion.
func Names() []string {
	var names []string
	for _, w := range Ways() {
		names = append(names, string(w))
	}
	return names
}

// ParseWay parses the name of a way. "" means the first way that finds a controller.
func ParseWay(text string) (Way, error) {
	if text != "" && !slices.Contains(Ways(), Way(text)) {
		return "", fmt.Errorf("wanted %s, found %q", strings.Join(Names(), ", "), text)
	}
	return Way(text), nil
}

// AbsentError means that one way found no controller.
type AbsentError struct {
	Way Way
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

// NoControllerError means that no way found a controller.
type NoControllerError struct{ Absent []*AbsentError }

// Error lists the reason for each way, and what to do.
func (e *NoControllerError) Error() string {
	var reasons []string
	advice := ""
	for _, a := range e.Absent {
		reasons = append(reasons, string(a.Way)+": "+a.Why)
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

// Look searches for a controller in one way. It returns an *AbsentError if it finds no controller.
type Look func(ctx context.Context) (debug.Transport, error)

// Choose uses the requested way. If wanted is "", it uses the first of Ways that finds a
// controller. It stops if a controller exists but can't be queried. Choose returns the *AbsentError
// of the requested way, a *NoControllerError, or the error that stopped the search.
func Choose(ctx context.Context, wanted Way, looks map[Way]Look) (debug.Transport, error) {
	if wanted != "" {
		return looks[wanted](ctx)
	}
	none := &NoControllerError{}
	for _, way := range Ways() {
		found, err := looks[way](ctx)
		var absent *AbsentError
		if !errors.As(err, &absent) {
			return found, err
		}
		none.Absent = append(none.Absent, absent)
	}
	return nil, none
}
