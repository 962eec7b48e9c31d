package runtime

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// maxKeptActs limits the acts that a guest keeps for one save.
const maxKeptActs = 10000

// Acts returns the acts of a guest since its package was loaded, without those that later ones replace.
func (r *Runtime) Acts(name string) []report.Act {
	var acts []report.Act
	r.set(func() {
		if a, ok := r.apps[name]; ok {
			acts = slices.Clone(a.acts)
		}
	})
	masker := r.Hide(name).Masker // a rendering may have found further secrets
	masker.Show = r.ShowsSecrets
	for i, act := range acts {
		if act.Hook != "" {
			acts[i].Content = masker.Scrub(act.Content)
		}
	}
	return acts
}

// reportHookActs writes the acts of one run to the log, but without their content: more users can read a log than the values.
func (r *Runtime) reportHookActs(ctx context.Context, a *app, acts []report.Act) {
	if len(acts) == 0 {
		return
	}
	masker := r.newMasker(r.view(a))
	actor := "hook " + acts[0].Hook
	var paths []string
	for _, act := range acts {
		act.Target = masker.Scrub(act.Target)
		r.logAct(ctx, a, actor, act)
		r.keepAct(a, act)
		if act.Verb == report.ActSet {
			paths = append(paths, act.Target)
		} else {
			r.addToTimeline(a, "%s %s %s", actor, act.Verb, act.Target)
		}
	}
	for _, path := range shortenList(paths, maxListed) {
		r.addToTimeline(a, "%s sets %.300s", actor, path)
	}
}

func (r *Runtime) logAct(ctx context.Context, a *app, actor string, act report.Act) {
	r.Log.InfoContext(journal.Skip(ctx), "change", "application", a.name, "by", actor, "action", string(act.Verb), "target", act.Target)
}

// keepAct stores an act for the verdict of a guest.
func (r *Runtime) keepAct(a *app, act report.Act) {
	if !r.Guest {
		return
	}
	r.set(func() {
		a.acts = append(slices.DeleteFunc(a.acts, act.Replaces), act)
		a.acts = a.acts[max(0, len(a.acts)-maxKeptActs):]
	})
}
