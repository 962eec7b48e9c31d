package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/hooks"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
)

// stages orders the selected manifests of the tazuna.yaml by their dependencies. hooked are
// those whose hooks run around the objects.
func orderStages(l *input.Loaded, hooked []releases.Hooked) []order.Stage {
	dependencies := l.File.Dependencies()
	var out []order.Stage
	for _, m := range l.SelectedManifests() {
		why := fmt.Sprintf("the order in %s", filepath.Base(m.File))
		if len(m.DependsOn) > 0 {
			why = fmt.Sprintf("its dependsOn, %s:%d", filepath.Base(m.File), m.Line)
		}
		before, after := releases.HooksAround(m.Name, hooked)
		out = append(out, order.Stage{
			Manifest: m.Name,
			After:    dependencies[m.Name],
			Why:      why,
			Before:   len(before) > 0,
			Behind:   len(after)+len(m.Tests) > 0,
		})
	}
	return out
}

// stages orders the manifests of the run. gates is the work between their objects: hooks of
// charts, and tests.
func (r *Run) stages(held locks) (stages []order.Stage, gates map[string]apply.Gate, err error) {
	loaded := r.planned.loaded
	hooked := r.planned.releases().ToHook(r.planned.Plan)
	stages = orderStages(loaded, hooked)
	gates = map[string]apply.Gate{}
	for i, m := range loaded.SelectedManifests() {
		work, err := r.gates(held, m, hooked)
		if err != nil {
			return nil, nil, err
		}
		s := &stages[i]
		s.Before = work[order.GateBefore(m.Name)] != nil
		s.Behind = work[order.GateBehind(m.Name)] != nil
		s.Written = work[order.GateWritten(m.Name)] != nil
		s.Deletion = work[order.GateDeletion(m.Name)] != nil
		s.Namespaces = r.hookNamespaces(m.Name)
		maps.Copy(gates, work)
	}
	return stages, gates, nil
}

// gates is the work around the objects of one manifest. hooked are those of all
// manifests.
func (r *Run) gates(held locks, m config.Manifest, hooked []releases.Hooked) (map[string]apply.Gate, error) {
	if r.options.Plan.Destroys {
		return r.deletionGates(held, m), nil
	}
	if r.planned.Plan.OmittedChanges() > 0 {
		m.Tests = nil // they may need the omitted objects
	}
	tests, err := compileTests(m.Tests)
	if err != nil {
		return nil, err
	}
	before, after := releases.HooksAround(m.Name, hooked)
	out := map[string]apply.Gate{}
	if len(before) > 0 {
		out[order.GateBefore(m.Name)] = func(ctx context.Context, report func(apply.Event)) error {
			return r.runHooks(ctx, held, m.Name, before, report)
		}
	}
	afterReady := after
	if len(after) > 0 && r.options.Apply.NoWait && !m.Wait { // as in Helm, since the Pods may need these hooks
		afterReady = nil
		out[order.GateWritten(m.Name)] = func(ctx context.Context, report func(apply.Event)) error {
			return r.runHooks(ctx, held, m.Name, after, report)
		}
	}
	if len(afterReady)+len(tests) > 0 {
		out[order.GateBehind(m.Name)] = func(ctx context.Context, report func(apply.Event)) error {
			if err := r.runHooks(ctx, held, m.Name, afterReady, report); err != nil {
				return err
			}
			return r.runCompiled(ctx, tests) // last, since tests are about the final state
		}
	}
	return out, nil
}

// adviseOnWaits returns the advice for each installation whose Pods may wait for its post-install hooks.
func (r *Run) adviseOnWaits() map[string]string {
	advice := map[string]string{}
	hooked := r.planned.releases().ToHook(r.planned.Plan)
	for _, m := range r.planned.loaded.SelectedManifests() {
		_, after := releases.HooksAround(m.Name, hooked)
		i := slices.IndexFunc(after, func(h releases.EventHooks) bool { return h.Event == helm.PostInstall })
		if i < 0 || (r.options.Apply.NoWait && !m.Wait) {
			continue
		}
		advice[m.Name] = fmt.Sprintf("the post-install hooks of release %s wait until its objects are ready. If its Pods need these hooks, use --wait=false",
			after[i].Release)
		if m.Wait {
			advice[m.Name] += ", and remove wait from the manifest"
		}
	}
	return advice
}

// deletionGates is the work around the deletion of a manifest's objects. Tests don't run.
func (r *Run) deletionGates(held locks, m config.Manifest) map[string]apply.Gate {
	before, after := releases.HooksAround(m.Name, r.planned.releases().ToDestroy(r.planned.Plan, m.Name))
	if len(before)+len(after) == 0 {
		return nil
	}
	gate := func(list []releases.EventHooks) apply.Gate {
		return func(ctx context.Context, report func(apply.Event)) error {
			if err := r.runHooks(ctx, held, m.Name, list, report); err != nil {
				return fmt.Errorf("%w\ndestroy --no-hooks deletes the rest without hooks", err)
			}
			return nil
		}
	}
	return map[string]apply.Gate{order.GateDeletion(m.Name): gate(before), order.GateDeleted(m.Name): gate(after)}
}

// hookNamespaces are the namespaces in which the hooks around a deletion run.
func (r *Run) hookNamespaces(manifest string) []string {
	if !r.options.Plan.Destroys {
		return nil
	}
	var out []string
	for _, release := range r.planned.releases().ToDestroy(r.planned.Plan, manifest) {
		out = append(out, release.Namespaces(release.RunNamespace)...)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// runHooks runs hooks one after the other. Hooks need the lock of their manifest. A manifest that
// isn't locked has no objects to write, and so no hooks either.
func (r *Run) runHooks(
	ctx context.Context, held locks, manifest string, list []releases.EventHooks, report func(apply.Event),
) error {
	session := held[manifest]
	if session == nil {
		return nil
	}
	runner := r.planned.newHookRunner(manifest, r.options.Apply)
	runner.Lock = session
	runner.Report = report
	runner.Done = r.observer.HookDone
	runner.Masker = new(r.planned.masker(r.options.ShowSecrets))
	runner.Spared = r.planned.Plan.SparedHooks
	if r.options.FollowsHookLogs {
		runner.FollowLog = r.followHookLog
		runner.Policy.CollectLogs = r.options.StreamsEvents
	}
	for _, h := range list {
		err := runner.Run(ctx, h.Release, h.Hooks, h.Event)
		if err := errors.Join(err, r.restoreShared(ctx, held, manifest, h, report)); err != nil {
			return err
		}
	}
	return nil
}

// restoreShared applies the objects again that were applied before hooks replaced them.
func (r *Run) restoreShared(
	ctx context.Context, held locks, manifest string, h releases.EventHooks, report func(apply.Event),
) error {
	again := &plan.Plan{}
	for _, o := range h.FindSharedObjects(r.planned.Plan, manifest) {
		if h.Event == helm.PostInstall || h.Event == helm.PostUpgrade || order.PrecedesHooks(o.Ref) {
			replaced := *o
			replaced.FollowsHook = true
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
	executor := r.executor(r.planned, held)
	executor.Events = report
	result, err := executor.Run(ctx, again, graph)
	if err == nil && result.Verdict != apply.VerdictDone {
		err = fmt.Errorf("release %s: its objects that are also %s hooks can't be applied again", h.Release, h.Event)
	}
	return err
}

// listTexts returns the texts that the selected manifests have for the user.
func (p *Prepared) listTexts() (all []ManifestText) {
	for _, r := range p.results {
		if r.Text != "" && p.loaded.Selected[r.Manifest] {
			all = append(all, ManifestText{r.Manifest, r.Text})
		}
	}
	return all
}

func (p *Prepared) newHookRunner(manifest string, policy apply.Policy) hooks.Runner {
	namespace := cmp.Or(p.findInput(manifest).DefaultNamespace, p.targets[manifest].Namespace)
	policy.WaitRules = p.rules.WaitRules
	return hooks.Runner{
		Cluster:   p.client,
		Clock:     p.loader.Clock,
		Manifest:  manifest,
		Record:    p.records[manifest],
		Namespace: namespace,
		Policy:    policy,
		Logs:      p.client,
		Hasher:    p.hasher,
	}
}

// planHookDeletions passes the objects that the policies of hooks would delete through the gate.
func planHookDeletions(ctx context.Context, p *Planned) error {
	settings := p.result.Planner
	newGate := sync.OnceValue(func() deletion.Gate { return settings.NewGate(p.result.Pods, p.inputs) })
	return p.releases().VisitHooks(p.Plan, settings.Destroys, func(manifest, release string, h helm.Hook) error {
		return p.newHookRunner(manifest, apply.Policy{}).PlanDeletion(ctx, newGate(), p.Plan, release, h)
	})
}
