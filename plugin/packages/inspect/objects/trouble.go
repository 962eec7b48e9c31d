package objects

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// FindWorkloadCause explains the most telling workload of an application that isn't ready. It prefers
// those in failed. The workload is zero if all are ready.
func (a *Applications) FindWorkloadCause(
	ctx context.Context, app *api.Application, masker mask.Masker, failed []object.Ref,
) (workload object.Ref, _ cause.Cause, _ error) {
	reader := pods.NewSurvey(a.Client, 1)
	ref := object.Ref{Group: api.Group, Kind: kinds.Application.Kind, Namespace: app.Namespace, Name: app.Name}
	all, listErr := reader.ListApplicationWorkloads(ctx, ref)
	live := cause.ChooseWorkload(ctx, reader, all, failed)
	if live == nil {
		return workload, cause.Cause{ReadErr: listErr}, nil
	}
	logs, err := a.newLogReader(ctx, app, masker)
	if err != nil {
		return workload, cause.Cause{}, err
	}
	finder := cause.Finder{Pods: reader, Logs: logs, ShowsLogs: true}
	return object.RefOf(live.Object), finder.Find(ctx, live, ""), nil
}
