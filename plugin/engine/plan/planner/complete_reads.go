package planner

import (
	"cmp"
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// readBindings reads the classes that decide whether unbound claims are ready.
func readBindings(ctx context.Context, d *Draft) {
	for _, o := range d.Plan.Objects {
		if !o.IsRemovedFromFiles() {
			o.Binding = d.Pods.FindBinding(ctx, o.Live)
		}
	}
}

// maskSettings reads the schemas that say which settings of Applications are secret.
func maskSettings(ctx context.Context, d *Draft) {
	schemas := cmp.Or(d.planner.Settings, &plan.SettingsSchemas{Cluster: d.planner.Cluster})
	for _, o := range d.Plan.Objects {
		*o = schemas.WithMasking(ctx, *o)
	}
}
