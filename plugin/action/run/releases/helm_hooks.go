package releases

import (
	"context"
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ForHelm returns a release with the hooks that helm upgrade --install runs.
func ForHelm(r builder.Release) Hooked {
	if r.Revision > 1 {
		return Hooked{Release: r, before: helm.PreUpgrade, after: helm.PostUpgrade}
	}
	return ForInstallation("", r)
}

// ShowHelmHooks returns the rule that adds the hooks to a plan that predicts Helm: the diffs of the changed ones, and the
// names of those that run. first is the revision that Helm starts from. place gives a hook its namespace.
func (r Hooked) ShowHelmHooks(first storage.Release, place func(context.Context, object.Ref) object.Ref) planner.Rule {
	return func(ctx context.Context, d *planner.Draft) (planner.Decision, error) {
		deployed := slice.Map(first.Hooks, object.Object.DeepCopy)
		for _, o := range deployed {
			first.Controller.RemoveLabels(o.Body) // it depends on Flux's settings whether hooks get them
		}
		work := r.compareHelmHooks(deployed, d.Plan.Masker, func(ref object.Ref) object.Ref { return place(ctx, ref) })
		return planner.Decision{planner.AddHookWork(work)}, nil
	}
}

func (r Hooked) compareHelmHooks(deployed []object.Object, masker mask.Masker, place func(object.Ref) object.Ref) (work planner.HookWork) {
	addDiff := func(release Hooked, h helm.Hook, after, before []object.Object) {
		diff := *planner.Against(after, before, nil, nil).Objects[0]
		if diff.Op != plan.OpNone {
			diff.Ref = place(diff.Ref)
			diff.Masking.Masker = masker
			work.Diffs = append(work.Diffs, release.withEvents(diff, h))
		}
	}
	stored := make([]state.HookBody, len(deployed))
	for i, o := range deployed {
		stored[i] = state.HookBody{Body: o.Body, Template: filepath.Base(o.Origin.File)}
	}
	matched := sets.New[*state.HookBody]()
	for _, h := range r.Hooks {
		var before []object.Object
		if last := findStoredHook(stored, h, r.Hooks); last != nil {
			matched.Insert(last)
			renamed := object.Object{Body: last.Body}.DeepCopy() // many names change with each run
			renamed.Unstructured().SetName(h.Object.Name())
			renamed.Unstructured().SetNamespace(h.Object.Namespace())
			before = append(before, renamed)
		}
		addDiff(r, h, []object.Object{h.Object}, before)
	}
	for i, o := range deployed {
		h, isHook, _ := helm.ReadHook(o)
		isOnlyForInstallation := h.IsForInstallation() && !h.IsForUpgrade() // an upgrade needn't render it
		if isHook && !matched.Has(&stored[i]) && !isOnlyForInstallation {
			addDiff(Hooked{}, h, nil, []object.Object{o})
		}
	}
	if len(work.Diffs) > 0 {
		changed := plan.Detail(plan.TypeHook, "release %s has new, changed or removed hooks", r.Name)
		changed.IsDifference = true
		work.Findings.Add(changed)
	}
	work.Findings.Add(r.noteHelmHooks()...)
	return work
}

func (r Hooked) noteHelmHooks() (findings plan.Findings) {
	for _, event := range []helm.Event{r.before, r.after} {
		var names []string
		for _, h := range r.hooksAt(event) {
			names = append(names, nameHook(h).String())
		}
		if len(names) > 0 {
			hooks := wording.Count(len(names), string(event)+" hook")
			findings.Add(plan.Note(plan.TypeHook, "Helm runs %s: %s", hooks, strings.Join(names, ", ")))
		}
	}
	return findings
}
