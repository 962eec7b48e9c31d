package run

import (
	"context"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// findUnstarted returns those of some live Jobs whose Pods never started. A Job whose Pods can't be read counts as started.
func findUnstarted(ctx context.Context, client *cluster.Client, jobs ...map[string]any) sets.Set[object.Ref] {
	reader := pods.NewReader(client)
	unstarted := sets.New[object.Ref]()
	for _, job := range jobs {
		own, err := reader.Find(ctx, &unstructured.Unstructured{Object: job})
		hasStarted := slices.ContainsFunc(own, func(pod readiness.Pod) bool { return readiness.HasStarted(pod.Object) })
		if !pods.IsListFailure(err) && !hasStarted && readiness.MayBeUnstarted(job) {
			unstarted.Insert(object.RefOf(job))
		}
	}
	return unstarted
}

// newDeletionCheck returns the last look at an object before its deletion. It keeps a Job that has started since the plan.
func (compared *objectPlan) newDeletionCheck() func(context.Context, *plan.Object) *prune.Kept {
	conn := compared.conn
	findUsers := deletion.Recheck(conn.client, compared.Plan, compared.result.Planner.FindGatePolicy(), conn.loader.Clock.Now)
	return func(ctx context.Context, o *plan.Object) *prune.Kept {
		if !o.Past.IsUnstarted {
			return findUsers(ctx, o)
		}
		live, err := conn.client.Get(ctx, o.Mapping, o.Ref.Namespace, o.Ref.Name)
		if apierrors.IsNotFound(err) || (err == nil && findUnstarted(ctx, conn.client, live.Object).Has(o.Ref)) {
			return nil
		}
		return &prune.Kept{Reason: "its Pod may have started since the plan"}
	}
}

// selectsJobs returns the test whether a selection asks for a Job by its kind or its name.
func selectsJobs(only report.Selection) func(object.Ref) bool {
	isJobKind := func(word string) bool {
		kind, _, _ := strings.Cut(strings.ToLower(word), ".")
		return kind == "job" || kind == "jobs"
	}
	return func(ref object.Ref) bool {
		hasKind := slices.ContainsFunc(only.Kinds, isJobKind)
		return (hasKind || (len(only.Kinds) == 0 && len(only.Names) > 0)) && only.HasName(ref.Name)
	}
}
