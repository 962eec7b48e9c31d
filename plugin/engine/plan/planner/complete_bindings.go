package planner

import (
	"context"
)

// readBindings reads the classes that decide whether unbound claims are ready.
func readBindings(ctx context.Context, d *draft) {
	for _, o := range d.plan.Objects {
		if !o.IsRemovedFromFiles() {
			o.Binding = d.pods.FindBinding(ctx, o.Live)
		}
	}
}
