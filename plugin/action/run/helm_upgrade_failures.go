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
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// addFailures adds the reasons why Helm will fail to the plan, in the order in which Helm meets them.
func (h *helmPrediction) addFailures(ctx context.Context, compared *objectPlan) error {
	version, err := h.conn.client.KnownServerVersion(ctx)
	if err != nil {
		return err
	}
	ofHooks, err := h.checkObstacles(ctx, compared.Plan)
	if err != nil {
		return err
	}
	mayBeDeleted := func(o *plan.Object) bool {
		isReplacedEarly := slices.ContainsFunc(h.hooks.Runs, func(run plan.HookRun) bool { return run.Ref == o.Ref && run.IsEarly() })
		return (isReplacedEarly && h.course.Destroyed.Has(o.Ref)) || h.release.MayHookDelete(h.result.Objects, o)
	}
	failures := slices.Concat(
		helmcheck.CheckPending(h.key.Name, h.last, h.conn.loader.Clock.Now()),
		helmcheck.CheckKubeVersion(h.release.Chart, version.GitVersion),
		h.checkAPIs(ctx, compared.Plan),
		h.checkNamespace(ctx, compared.Plan),
		ofHooks,
		helmcheck.CheckObjects(compared.Plan.Objects, mayBeDeleted),
	)
	compared.Plan.Findings.Add(helmcheck.Describe(failures, h.last.Controller)...)
	compared.Plan.Findings.Add(helmcheck.NoteUnverified(compared.Plan.Objects)...)
	return ctx.Err()
}

// newUncheckedFailure reports a question that a read couldn't answer.
func newUncheckedFailure(question string, readErr error) plan.Finding {
	f := plan.NotChecked(failon.TypeHelmFailure, "not checked: %s: %v", question, readErr)
	f.HasFailed = cluster.IsFailedRead(readErr)
	return f
}

func (h *helmPrediction) checkAPIs(ctx context.Context, p *plan.Plan) []helmcheck.Failure {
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
			p.Findings.Add(newUncheckedFailure("whether the cluster serves "+kind.GroupVersion().String(), err))
		}
	}
	return manifests.CheckAPIs(unserved)
}

// checkNamespace reports the missing namespace of an installation. Without the permission to read it, only the dry
// runs of its objects can tell.
func (h *helmPrediction) checkNamespace(ctx context.Context, p *plan.Plan) []helmcheck.Failure {
	if len(h.revisions) > 0 || h.conn.loaded.Source.CreateNamespace {
		return nil
	}
	found, err := h.conn.client.Lookup(ctx, "v1", kinds.Namespace.Kind, "", h.key.Namespace)
	if cluster.IsFailedRead(err) {
		p.Findings.Add(newUncheckedFailure("whether namespace "+h.key.Namespace+" exists", err))
	}
	if err != nil || len(found) > 0 {
		return nil
	}
	return []helmcheck.Failure{helmcheck.DescribeMissingNamespace(h.key.Namespace)}
}

// checkObstacles judges the objects in the way of hooks. It adds a note to the plan for those that don't stop Helm.
func (h *helmPrediction) checkObstacles(ctx context.Context, p *plan.Plan) (failures []helmcheck.Failure, err error) {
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
		settings.Live = map[object.Ref]*unstructured.Unstructured{o.Ref: {Object: o.Live}}
		hook := placeObject(o.Ref, o.Object.Body)
		result, err := settings.Plan(ctx, []planner.Input{{Objects: []object.Object{hook}}})
		if err != nil {
			return nil, err
		}
		found, notes := o.CheckApply(result.Plan.Objects[0])
		failures = append(failures, found...)
		p.Findings.Add(notes...)
	}
	return failures, nil
}
