package objects

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/warnings"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// AddCause adds what the command status finds in the workloads of an application: the cause, or the warnings
// of a ready one, and the next step. It adds nothing if the user may not look at the workloads.
func (a *Applications) AddCause(
	ctx context.Context,
	e *report.Explanation,
	app *api.Application,
	masker mask.Masker,
	with cause.Commands,
	now time.Time,
) {
	live := &unstructured.Unstructured{}
	live.SetGroupVersionKind(api.GroupVersion().WithKind(kinds.Application.Kind))
	live.SetNamespace(app.Namespace)
	live.SetName(app.Name)
	reader := pods.NewSurvey(a.Client, 1)
	newFinder := sync.OnceValues(func() (cause.Finder, error) {
		logs, err := a.newLogReader(ctx, app, masker)
		return cause.Finder{Pods: reader, Logs: logs, ShowsLogs: true}, err
	})
	if e.State == string(api.StateReady) {
		ref := object.RefOf(live.Object)
		finder := warnings.Finder{Pods: reader, NewCauseFinder: newFinder, Now: now}
		for _, w := range finder.Find(ctx, map[object.Ref]warnings.Subject{ref: {Live: live, IsReady: true}}).Warnings[ref] {
			e.Warnings = append(e.Warnings, w.Message)
			e.Next = w.Advise(with)
		}
		return
	}
	finder, err := newFinder()
	if err != nil {
		e.Log = []string{podlog.DescribeError(err)}
		return
	}
	c := finder.Find(ctx, live, "")
	e.Log = c.Log
	if cluster.IsFailedRead(c.ReadErr) {
		e.Log = []string{"the Pods aren't checked: " + finder.Logs.Scrub(c.ReadErr.Error())}
	}
	if c.IsKnown() && e.AwaitsWorkloads {
		e.Why = c.Headline + "\n" + e.Why
		e.Next = c.Advise(with).Next
	}
}
