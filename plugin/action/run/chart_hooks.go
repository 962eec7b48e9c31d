package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/hooks"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

// chartHooks runs the hooks of built manifests while their records are locked.
type chartHooks struct {
	writer  *writer
	tx      *transaction
	results []builder.Result
}

// newGate returns the work that runs hooks one after the other.
func (h chartHooks) newGate(manifest string, list []releases.EventHooks) apply.Gate {
	return func(ctx context.Context, report func(apply.Event)) error { return h.run(ctx, manifest, list, report) }
}

// run needs the lock of the manifest. A manifest that isn't locked has no objects to write, and so no hooks either.
func (h chartHooks) run(
	ctx context.Context, manifest string, list []releases.EventHooks, report func(apply.Event),
) error {
	session := h.tx.held[manifest]
	if session == nil {
		return nil
	}
	compared := h.tx.compared
	options := h.writer.options
	runner := compared.set.newHookRunner(manifest, options.Apply)
	runner.Cluster = h.tx.client
	runner.Lock = session
	runner.Report = report
	runner.Done = h.writer.observer.HookDone
	runner.Masker = compared.set.masker(options.ShowSecrets)
	runner.Spared = compared.Plan.SparedHooks
	if options.FollowsHookLogs {
		runner.FollowLog = h.followHookLog
		runner.Policy.CollectLogs = options.StreamsEvents
	}
	for _, event := range list {
		hookErr := runner.Run(ctx, event.Release, event.Hooks, event.Event)
		restoreErr := h.restoreShared(ctx, manifest, event, report)
		if err := errors.Join(hookErr, restoreErr); err != nil {
			return err
		}
	}
	return nil
}

// restoreShared applies the objects again that were applied before hooks replaced them.
func (h chartHooks) restoreShared(
	ctx context.Context, manifest string, event releases.EventHooks, report func(apply.Event),
) error {
	again := plan.Plan{}
	for _, o := range event.FindSharedObjects(h.tx.compared.Plan, manifest) {
		if event.Event == helm.PostInstall || event.Event == helm.PostUpgrade || order.PrecedesHooks(o.Ref) {
			replaced := *o
			replaced.Hook.Precedes = true
			again.Objects = append(again.Objects, &replaced)
		}
	}
	if len(again.Objects) == 0 || ctx.Err() != nil {
		return nil
	}
	graph, err := order.ForPlan(again.Objects, nil)
	if err != nil {
		return err
	}
	executor := h.writer.newExecutor(h.tx, h.tx.compared)
	executor.Events = report
	result, err := executor.Run(ctx, &again, graph)
	if err != nil {
		return err
	}
	if result.Verdict != apply.VerdictDone {
		return fmt.Errorf("release %s: its objects that are also %s hooks can't be applied again",
			event.Release, event.Event)
	}
	return nil
}

func (set *manifestSet) newHookRunner(manifest string, policy apply.Policy) hooks.Runner {
	namespace := cmp.Or(set.findInput(manifest).DefaultNamespace, set.conn.targets[manifest].Namespace)
	policy.WaitRules = set.rules.WaitRules
	return hooks.Runner{
		Cluster:   set.conn.client,
		Clock:     set.conn.loader.Clock,
		Manifest:  manifest,
		Record:    set.records[manifest],
		Namespace: namespace,
		Policy:    policy,
		Logs:      set.conn.client,
		Hasher:    set.hasher,
		Masker:    set.masker(false),
		Labels:    set.conn.findOwnLabels(set.records[manifest]),
	}
}

// orderStages returns the order of the manifests and their hooks.
func (f *builtFiles) orderStages(p *plan.Plan) []order.Stage {
	return toOrder(arrangeStages(f.conn.loaded, stageOptions{hooked: f.releases().ToHook(p), results: f.results}))
}
