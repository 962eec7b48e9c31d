package runtime

import (
	"context"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// maxKeptActs limits the acts that a guest keeps for one save.
const maxKeptActs = 500

// Acts returns the acts of a guest since its package was loaded. It has the last one for each target.
func (r *Runtime) Acts(name string) []report.Act {
	var acts []report.Act
	r.set(func() {
		if a, ok := r.apps[name]; ok {
			acts = slices.Clone(a.acts)
		}
	})
	masker := r.Hide(name).Masker // a rendering may have found further secrets
	for i := range acts {
		acts[i].Content = masker.Scrub(acts[i].Content)
	}
	return acts
}

// reportActs writes the acts of one run to the log, but without their content: more users can read a log than the values.
func (r *Runtime) reportActs(ctx context.Context, a *app, acts []report.Act) {
	if len(acts) == 0 {
		return
	}
	masker := r.newMasker(r.view(a))
	var paths []string
	for _, act := range acts {
		act.Target = masker.Scrub(act.Target)
		actor := "the apply"
		if act.Hook != "" {
			actor = "hook " + act.Hook
		}
		r.Log.InfoContext(journal.Skip(ctx), "change", "application", a.name, "by", actor, "action", string(act.Verb), "target", act.Target)
		if act.Verb == report.ActSet {
			paths = append(paths, act.Target)
		} else {
			r.addToTimeline(a, "%s %s %s", actor, act.Verb, act.Target)
		}
		if r.Guest {
			r.set(func() { a.keepAct(act) })
		}
	}
	for _, path := range shortenList(paths, maxListed) {
		r.addToTimeline(a, "hook %s sets %.300s", acts[0].Hook, path)
	}
}

func (a *app) keepAct(act report.Act) {
	a.acts = append(slices.DeleteFunc(a.acts, act.HasSameTarget), act)
	a.acts = a.acts[max(0, len(a.acts)-maxKeptActs):]
}

// plannedRestarts has the workloads of an apply that restart once they are written.
type plannedRestarts struct{ refs sync.Map }

func (p *plannedRestarts) add(objects []*plan.Object) {
	for _, o := range objects {
		if o.RestartsPods() {
			p.refs.Store(o.Ref, true)
		}
	}
}

// newRestartReporter returns an observer of writes that reports each restart once.
func (r *Runtime) newRestartReporter(ctx context.Context, a *app, planned *plannedRestarts) func(cluster.Write) {
	return func(w cluster.Write) {
		if _, restarts := planned.refs.LoadAndDelete(w.Ref); restarts {
			r.reportActs(ctx, a, []report.Act{{Verb: report.ActRestarted, Target: w.Ref.Brief()}})
		}
	}
}
