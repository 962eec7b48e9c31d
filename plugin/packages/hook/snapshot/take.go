package snapshot

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
)

// Take returns the snapshot of a binding for a list of objects of its kind.
func Take(ctx context.Context, k *binding.Kubernetes, bodies []map[string]any) (Snapshot, error) {
	all := Snapshot{}
	var failures []error
	for _, body := range bodies {
		if !Selects(k, body) {
			continue
		}
		entry, err := newEntry(ctx, k, object.RefOf(body), body)
		if err != nil {
			failures = append(failures, err)
			continue
		}
		all = append(all, entry)
	}
	if err := join(failures); err != nil {
		return nil, err
	}
	all.Sort()
	return all, nil
}

// maxFailures limits the length of an error, because a filter that fails on one object often
// fails on all.
const maxFailures = 5

// join joins errors. It returns nil for an empty list.
func join(failures []error) error {
	more := len(failures) - maxFailures
	if more > 0 {
		failures = append(failures[:maxFailures:maxFailures], fmt.Errorf("and %d more objects", more))
	}
	return errors.Join(failures...)
}
