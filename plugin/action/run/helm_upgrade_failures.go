package run

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/helmcheck"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// findFailures returns the reasons why Helm will fail, in the order in which Helm meets them.
func (h *helmPrediction) findFailures(ctx context.Context, p *plan.Plan) (plan.Findings, error) {
	version, err := h.conn.client.KnownServerVersion(ctx)
	if err != nil {
		return nil, err
	}
	ofHooks, notes, err := h.checkObstacles(ctx)
	if err != nil {
		return nil, err
	}
	mayBeDeleted := func(o *plan.Object) bool {
		isReplacedEarly := slices.ContainsFunc(h.hooks.Runs, func(run plan.HookRun) bool { return run.Ref == o.Ref && run.IsEarly() })
		return (isReplacedEarly && h.course.Destroyed.Has(o.Ref)) || h.release.MayHookDelete(h.result.Objects, o)
	}
	ofAPIs, unreadAPIs := h.checkAPIs(ctx)
	ofNamespace, unreadNamespace := h.checkNamespace(ctx)
	failures := slices.Concat(
		helmcheck.CheckPending(h.key.Name, h.last, h.conn.loader.Clock.Now()),
		helmcheck.CheckKubeVersion(h.release.Chart, version.GitVersion),
		ofAPIs,
		ofNamespace,
		ofHooks,
		helmcheck.CheckObjects(p.Objects, mayBeDeleted),
	)
	described := helmcheck.Describe(failures, h.last.Controller)
	return slices.Concat(notes, unreadAPIs, unreadNamespace, described, helmcheck.NoteUnverified(p.Objects)), ctx.Err()
}

func (h *helmPrediction) checkAPIs(ctx context.Context) (_ []helmcheck.Failure, unread plan.Findings) {
	manifests := helmcheck.Manifests{
		Stored:   h.deployed,
		Rendered: slice.Reject(h.result.Objects, h.isFromCRDs),
		CRDs:     slice.Filter(h.result.Objects, h.isFromCRDs),
		Hooks:    h.hooks.Runs,
	}
	unserved := sets.New[schema.GroupVersionKind]()
	for _, kind := range manifests.ListKinds() {
		_, err := h.conn.client.Mapping(ctx, kind.GroupKind(), kind.Version)
		switch {
		case plan.IsUnserved(err):
			unserved.Insert(kind)
		case err != nil:
			unread.Add(helmcheck.DescribeUnchecked("whether the cluster serves "+kind.GroupVersion().String(), err))
		}
	}
	return manifests.CheckAPIs(unserved), unread
}

// checkNamespace reports the missing namespace of an installation. Without the permission to read it, only the dry
// runs of its objects can tell.
func (h *helmPrediction) checkNamespace(ctx context.Context) (_ []helmcheck.Failure, unread plan.Findings) {
	if len(h.revisions) > 0 || h.conn.loaded.Source.CreateNamespace {
		return nil, unread
	}
	found, err := h.conn.client.Lookup(ctx, "v1", kinds.Namespace.Kind, "", h.key.Namespace)
	if cluster.IsFailedRead(err) {
		unread.Add(helmcheck.DescribeUnchecked("whether namespace "+h.key.Namespace+" exists", err))
	}
	if err != nil || len(found) > 0 {
		return nil, unread
	}
	return []helmcheck.Failure{helmcheck.DescribeMissingNamespace(h.key.Namespace)}, nil
}

// checkObstacles judges the objects in the way of hooks. It returns a note for those that don't stop Helm.
func (h *helmPrediction) checkObstacles(ctx context.Context) (failures []helmcheck.Failure, notes plan.Findings, err error) {
	upgrade := h.describeUpgrade()
	for _, o := range h.course.Obstacles {
		if !upgrade.IsServerSide {
			failures = append(failures, o.CheckCreation())
			continue
		}
		if o.Live == nil {
			continue
		}
		settings := h.newPlanner(upgrade, planner.Policy{}) // no flag forces the conflicts of a hook
		hook := helmcheck.PlaceHook(o.Ref, o.Object.Body)
		result, err := settings.Plan(ctx, planner.Inputs{
			Manifests: []planner.Input{{Objects: []object.Object{hook}}},
			RuleList:  planner.HelmRules(upgrade),
			Live:      map[object.Ref]*unstructured.Unstructured{o.Ref: {Object: o.Live}},
		})
		if err != nil {
			return nil, nil, err
		}
		found, more := o.CheckApply(result.Plan.Objects[0])
		failures = append(failures, found...)
		notes.Add(more...)
	}
	return failures, notes, nil
}
