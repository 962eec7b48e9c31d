package runtime

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
)

// Requirements checks the requirements of a package against the cluster, as if the
// application were added now. It changes nothing.
func (r *Runtime) Requirements(name string, wanted bundle.Requirements) schedule.Decision {
	r.mu.Lock()
	defer r.mu.Unlock()
	clusterInfo, modules := r.scheduler.ClusterInfo()
	err := r.scheduler.Check(schedule.Node{
		Kind:         schedule.Application,
		Name:         name,
		Order:        schedule.ApplicationOrder,
		Requirements: wanted,
	})
	if err != nil {
		return schedule.Decision{Kind: schedule.Forbid, Reason: "DependencyCycle", Message: err.Error()}
	}
	return schedule.Decide(wanted, clusterInfo, modules)
}

// Live lets the loaded package check settings, with its check programs and the rules that
// compare old and new settings. asked is false if another version or none is loaded. Live
// changes nothing. Secrets are removed from its errors.
func (r *Runtime) Live(
	ctx context.Context, name, version string, settings map[string]any, change values.Change,
) (warnings []string, asked bool, err error) {
	v, ok := r.find(name)
	if !ok || v.loaded == nil || v.desired.Version != version {
		return nil, false, nil
	}
	warnings, err = v.loaded.Judge(ctx, settings, change)
	for i, w := range warnings {
		warnings[i] = v.loaded.Scrub(w)
	}
	if err != nil && ctx.Err() == nil {
		r.mu.Lock()
		a := r.apps[name]
		r.mu.Unlock()
		if a != nil {
			err = r.withoutSecrets(a, err)
		}
	}
	return warnings, true, err
}
