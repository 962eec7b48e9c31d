package inventory

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Filter selects entries of records. The zero value selects all.
type Filter struct {
	// Namespace selects the objects in a namespace, and the Namespace itself.
	Namespace string
	// Object is an argument as for Pick.
	Object string
}

// Of returns the selected part of a record.
func (f Filter) Of(ctx context.Context, c Client, rec *state.Record) *state.Record {
	if f == (Filter{}) {
		return rec
	}
	others := map[object.Ref]bool{}
	for _, e := range rec.Entries {
		others[e.Key.Ref()] = !f.selects(ctx, c, e.Key)
	}
	return rec.Without(others)
}

func (f Filter) selects(ctx context.Context, c Client, k state.Key) bool {
	if f.Object == "" {
		return f.Namespace == "" ||
			k.Namespace == f.Namespace ||
			k.Ref() == object.Ref{Kind: "Namespace", Name: f.Namespace}
	}
	return names(ctx, c, f.Object, k, f.Namespace)
}
