package hooks

import (
	"context"
	"errors"
	"slices"

	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Cluster reads and writes the objects of hooks; *cluster.Client implements it.
type Cluster interface {
	planner.Reader
	apply.Writer
}

// Runner runs hooks of one manifest.
type Runner struct {
	Cluster  Cluster
	Clock    clock.Clock
	Manifest string
	// Record is the manifest's record from before the run. An object that it lists may have become
	// a hook.
	Record *state.Record
	// Namespace is the default namespace of hooks.
	Namespace string
	// Labels are added when a hook is written, so a new label is no reason to run it.
	Labels state.Labels
	// Spared is plan.Plan.SparedHooks.
	Spared []object.Ref
	// Policy is the run's policy. Its ObjectTimeout limits the wait for each hook.
	Policy apply.Policy
	// Logs reads logs of failed Pods; may be nil.
	Logs podlog.Client
	// FollowLog calls run, and shows the log of the hook's new Pods meanwhile. It may be nil.
	FollowLog func(ctx context.Context, hook state.Key, run func())
	// Lock is the lock of the manifest.
	Lock apply.Lock
	// Report receives the events of each hook; may be nil.
	Report func(apply.Event)
	// Done is called after each hook that has succeeded. It gets neighbouring hooks for permissions together.
	Done func(release string, event helm.Event, hooks ...object.Ref)
	// Hasher and Masker are those of the run.
	Hasher mask.Hasher
	Masker mask.Masker
}

// Run runs the hooks of a release at an event. The error names the hook. Hooks are deleted
// after the last one, since a hook may need an earlier one, such as its ServiceAccount.
func (r Runner) Run(ctx context.Context, release string, hooks []helm.Hook, event helm.Event) error {
	var done []*hook
	var unreported []object.Ref
	all := helm.HooksAt(hooks, event)
	for i, h := range all {
		one := &hook{Runner: r, Hook: h, release: release, event: event}
		if err := one.run(ctx); err != nil {
			return errors.Join(one.explain(err), one.discard(ctx, helm.OnFailure), discardAll(ctx, done))
		}
		done = append(done, one)
		unreported = append(unreported, one.ref())
		if !h.GrantsAccess() || i+1 == len(all) || !all[i+1].GrantsAccess() {
			r.Done(release, event, unreported...)
			unreported = nil
		}
	}
	slices.Reverse(done) // as Helm does, but only after a success
	return discardAll(ctx, done)
}

// discardAll deletes the hooks that succeeded, in the given order.
func discardAll(ctx context.Context, done []*hook) error {
	var failed []error
	for _, h := range done {
		failed = append(failed, h.discard(ctx, helm.OnSuccess))
	}
	return errors.Join(failed...)
}
