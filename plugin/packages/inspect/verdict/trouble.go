package verdict

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/objects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// failedObject is an object whose apply has failed.
type failedObject struct {
	ref object.Ref
	// file is its template, or "".
	file string
	// isWritten means that the wait has failed, and not the write.
	isWritten bool
}

func (o *Observer) listFailed(ctx context.Context, v report.SaveResult, tracking *api.Tracking) (failed []failedObject) {
	if v.Step != stepApply || v.Cause == "" || tracking == nil {
		return nil
	}
	templates, err := o.Templates(ctx)
	if err != nil {
		return nil // the cause is this error, and names its template
	}
	for _, op := range tracking.Report.Operations {
		if op.Status == api.OperationFailed && op.Category != api.CategoryRelease && op.Kind != "" {
			failed = append(failed, failedObject{
				ref:       object.Ref{Group: op.Group, Kind: op.Kind, Namespace: op.Namespace, Name: op.Name},
				file:      templates[op.Kind+" "+op.Name],
				isWritten: op.Category == api.CategoryTrack,
			})
		}
	}
	return failed
}

func listFiles(failed []failedObject) (files []string) {
	for _, f := range failed {
		if f.file != "" {
			files = append(files, f.file)
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// addTrouble adds the cause and the next step that "packages explain" finds in the Pods.
func (o *Observer) addTrouble(ctx context.Context, v *report.SaveResult) error {
	now := o.Clock.Now()
	if o.nextPodsAt.IsZero() { // the apply first has to replace the Pods of the previous save
		o.nextPodsAt = now.Add(podInterval)
	}
	if now.Before(o.nextPodsAt) && v.Cause == o.last.Cause {
		v.Trouble = o.last.Trouble
		v.Next = cmp.Or(v.Next, o.last.Next)
		return nil
	}
	o.nextPodsAt = now.Add(podInterval)
	apps, err := objects.FindDev(ctx, o.Cluster, o.Runtime, o.Name, now)
	if err != nil {
		return err
	}
	app, err := apps.Get(ctx, o.Name)
	if err != nil {
		return err
	}
	var failed []object.Ref
	for _, f := range o.failed {
		failed = append(failed, f.ref)
	}
	masker := o.Masker()
	workload, found, err := apps.FindWorkloadCause(ctx, app, masker, failed)
	switch {
	case err != nil:
		v.Trouble = &report.Trouble{Summary: []string{masker.Scrub(podlog.DescribeError(err))}}
	case found.IsKnown():
		addCause(v, workload, found, found.Advise(o.Commands), o.failed)
	case cluster.IsFailedRead(found.ReadErr):
		v.Trouble = &report.Trouble{Summary: []string{"the Pods aren't checked: " + masker.Scrub(found.ReadErr.Error())}}
	}
	return nil
}

// addCause adds the known cause of a workload. It only stands in for the error of an apply that has waited for
// this workload, and whose writes have all succeeded.
func addCause(v *report.SaveResult, workload object.Ref, found cause.Cause, advice cause.Advice, failed []failedObject) {
	t := &report.Trouble{
		Workload:  workload.Brief(),
		Summary:   found.Summary,
		HasLog:    found.LogQuote != "",
		IsFailure: advice.Failed,
	}
	hasApplyError := v.Step == stepApply && v.Cause != ""
	t.IsCause = advice.Failed && !hasApplyError
	for _, f := range failed {
		if f.ref == workload {
			t.File = f.file
			t.IsCause = !slices.ContainsFunc(failed, func(f failedObject) bool { return !f.isWritten })
		} else {
			t.AlsoFailed = append(t.AlsoFailed, f.ref.Brief())
		}
	}
	v.Trouble = t
	if !advice.OnlyShowsLog {
		v.Next = cmp.Or(v.Next, advice.Next)
	}
}
