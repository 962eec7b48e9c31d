package release

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"helm.sh/helm/v4/pkg/release/common"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Preview returns what an upgrade would change, even if no upgrade is necessary. It writes
// nothing. A problem that would make Upgrade fail is shown as the operation of its object
// (blocked, refuse, error) or in Plan.OrderErr. Notes say whether an upgrade is necessary
// and which hooks would run.
func (s *Service) Preview(ctx context.Context, r Request) (*plan.Review, error) {
	if err := r.check(); err != nil {
		return nil, err
	}
	u := s.newUpgrade(r)
	u.isPreview = true
	merged, err := u.preview(ctx)
	if err != nil {
		return nil, fmt.Errorf("compare release '%s': %w", u.id.name, withCause(ctx, err))
	}
	return merged, nil
}

func (u *upgrade) preview(ctx context.Context) (*plan.Review, error) {
	if err := u.read(ctx); err != nil {
		return nil, err
	}
	if err := u.load(ctx); err != nil {
		return nil, err
	}
	due, err := u.decide(ctx)
	if err != nil {
		return nil, err
	}
	mode := u.nextMode()
	if !due {
		mode = u.last().rendering.Mode
	}
	if err := u.prepare(ctx, mode); err != nil {
		return nil, err
	}
	stages, planErr, err := u.compare(ctx)
	if err != nil {
		return nil, err
	}
	merged := u.merge(plan.Plan{Actor: plan.Controller, Context: u.Cluster.Context(), OrderErr: planErr}, stages, due)
	var first plan.Findings
	first.AddEach(plan.SeverityCaution, plan.TypeApplication, u.outcome.Warnings)
	first.Add(plan.Note(plan.TypeApplication, "%s", u.whyPreview(due)))
	merged.PrependFindings(first)
	unused, err := u.findUnusedClaims(ctx, stages)
	if err != nil {
		return nil, err
	}
	merged.Findings = slices.Concat(merged.Findings, unused, u.findEffects(ctx, merged.Plan))
	return merged, ctx.Err()
}

func (u *upgrade) findEffects(ctx context.Context, merged *plan.Plan) plan.Findings {
	var hooks []plan.HookRun
	for _, p := range u.arranged.parts {
		if p.hook != nil && p.rules.During(u.action()) {
			hooks = append(hooks, plan.HookRun{Hook: helm.Hook{Object: p.object}, Ref: p.object.Ref()})
		}
	}
	finder := effects.Finder{Cluster: u.Cluster, Pods: pods.NewReader(u.Cluster), Hooks: hooks}
	return append(finder.Find(ctx, merged), effects.CheckAnnotations(merged)...)
}

func rankRemoved(o *plan.Object) int {
	if o.Op == plan.OpDelete {
		return 1
	}
	return 0
}

// whyPreview says whether the planned changes would be applied.
func (u *upgrade) whyPreview(due bool) string {
	last := u.last()
	switch {
	case last != nil && last.Status == common.StatusUninstalling:
		return "an interrupted uninstall of the release is completed first, which deletes its objects"
	case due:
		return "an upgrade is due: " + u.outcome.Why
	case u.Maintenance:
		return "no upgrade is due: " + u.outcome.Why
	case last != nil && last.Version != u.Version:
		return "no upgrade is due: version " + u.Version + " renders the same objects. Manual changes stay until the next upgrade"
	}
	return "no upgrade is due: " + u.outcome.Why + ". Manual changes stay until the next upgrade"
}

// merge shows the objects of all stages as one plan, with the deletions last. Hooks become notes.
func (u *upgrade) merge(merged plan.Plan, stages []*stage, due bool) *plan.Review {
	var findings plan.Findings
	for _, st := range stages {
		hooks := sets.New[object.Ref]()
		for _, p := range slice.Filter(u.arranged.partsAt(u.action(), st.name), func(p part) bool { return p.hook != nil }) {
			ref := p.object.Ref()
			hooks.Insert(ref)
			if due {
				findings.Add(plan.Note(plan.TypeApplication, "hook %s-%s: %s", st.name, u.action(), ref.Brief()).About(ref))
			}
		}
		for _, o := range slice.Reject(st.plan.Objects, func(o *plan.Object) bool { return hooks.Has(o.Ref) }) {
			if !due && o.Op == plan.OpReplace && len(o.Differences) == 0 && st.rules[o.Ref].Deletes(nelm.BeforeCreation) {
				unchanged := *o
				unchanged.SetOp(plan.OpNone, "") // only an upgrade recreates it
				o = &unchanged
			}
			merged.Objects = append(merged.Objects, o)
		}
		merged.Leftover = append(merged.Leftover, st.plan.Leftover...)
		findings.Add(st.plan.Remarks...)
		findings.AddEach(plan.SeverityCaution, plan.TypeOrder, st.order.warnings)
	}
	slices.SortStableFunc(merged.Objects, func(a, b *plan.Object) int { return rankRemoved(a) - rankRemoved(b) })
	return &plan.Review{Plan: &merged, Findings: findings}
}

// compare plans all stages as far as possible. planErr has the reasons, other than faults of
// single objects, why the upgrade would fail before it writes anything.
func (u *upgrade) compare(ctx context.Context) (stages []*stage, planErr, err error) {
	var all []error
	stages, err = u.eachStage(ctx, func(st *stage) error {
		if slices.ContainsFunc(st.plan.Objects, func(o *plan.Object) bool { return o.Op == plan.OpError }) {
			return nil // a plan with errors has no order
		}
		order, err := orderStage(st.plan, st.rules, st.requireAllReady)
		st.order = order
		all = append(all, err)
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	return stages, errors.Join(append(all, findLateDependencies(stages))...), nil
}
