package prune

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Hook keeps objects that have become hooks of a chart. A record doesn't list hooks, and their
// chart decides when they are deleted.
type Hook struct {
	// Refs are the hooks of all charts of the run. A hook of a cluster-scoped kind may have a
	// namespace.
	Refs []object.Ref
}

// Name is "hook".
func (Hook) Name() string { return "hook" }

// Keep compares the identity.
func (f Hook) Keep(c Candidate) *Kept {
	isHook := slices.ContainsFunc(f.Refs, func(hook object.Ref) bool {
		if c.Ref.Namespace == "" {
			hook.Namespace = ""
		}
		return hook == c.Ref
	})
	if !isHook {
		return nil
	}
	return Forget("is now a hook of its chart: it is dropped from the record, and its delete policy decides")
}
