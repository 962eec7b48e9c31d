package objects

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindWorkloadCause explains the most telling workload of an application that isn't ready. It prefers
// those in failed. The workload is zero if all are ready.
func (a *Applications) FindWorkloadCause(
	ctx context.Context, app *api.Application, masker mask.Masker, failed []object.Ref,
) (workload object.Ref, _ cause.Cause, _ error) {
	reader := pods.NewSurvey(a.Client, 1)
	ref := object.Ref{Group: api.Group, Kind: kinds.Application.Kind, Namespace: app.Namespace, Name: app.Name}
	all, listErr := reader.ListApplicationWorkloads(ctx, ref)
	unready := slice.Reject(all, func(u *unstructured.Unstructured) bool { return readiness.Of(u).State == readiness.Ready })
	if len(unready) == 0 {
		return workload, cause.Cause{ReadErr: listErr}, nil
	}
	logs, err := a.newLogReader(ctx, app, masker)
	if err != nil {
		return workload, cause.Cause{}, err
	}
	live := chooseWorkload(ctx, reader, unready, failed)
	finder := cause.Finder{Pods: reader, Logs: logs, ShowsLogs: true}
	return object.RefOf(live.Object), finder.Find(ctx, live, ""), nil
}

// chooseWorkload skips the workloads that are only starting, or that wait for a broken one.
func chooseWorkload(
	ctx context.Context, reader *pods.Reader, unready []*unstructured.Unstructured, failed []object.Ref,
) *unstructured.Unstructured {
	for _, live := range unready {
		if slices.Contains(failed, object.RefOf(live.Object)) {
			return live
		}
	}
	for _, live := range unready {
		all, err := reader.Find(ctx, live)
		if err != nil || slices.ContainsFunc(readiness.JudgePods(live, all), needsRepair) { // the cause names the error
			return live
		}
	}
	return unready[0]
}

func needsRepair(t readiness.Trouble) bool {
	return t.IsBroken() || t.IsUnscheduled() || t.NeedsDeletion
}
