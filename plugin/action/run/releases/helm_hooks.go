package releases

import (
	"path/filepath"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ForHelm returns a release with the hooks that helm upgrade --install runs.
func ForHelm(r builder.Release) Hooked {
	if r.Revision > 1 {
		return Hooked{Release: r, before: helm.PreUpgrade, after: helm.PostUpgrade}
	}
	return ForInstallation("", r)
}

// ShowHelmHooks adds the hooks to a plan that predicts Helm: the diffs of the changed ones, and the names of those
// that run. deployed are the hooks of the revision that Helm starts from.
func (r Hooked) ShowHelmHooks(current *plan.Plan, deployed []object.Object) {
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
		r.addHookDiff(current, h, []object.Object{h.Object}, before)
	}
	for i, o := range deployed {
		h, isHook, _ := helm.ReadHook(o)
		isOnlyForInstallation := h.IsForInstallation() && !h.IsForUpgrade() // an upgrade needn't render it
		if isHook && !matched.Has(&stored[i]) && !isOnlyForInstallation {
			Hooked{}.addHookDiff(current, h, nil, []object.Object{o})
		}
	}
	if len(current.Hooks) > 0 {
		changed := plan.Detail(plan.TypeHook, "release %s has new, changed or removed hooks", r.Name)
		changed.IsDifference = true
		current.Findings.Add(changed)
	}
	r.noteHelmHooks(current)
}

func (r Hooked) noteHelmHooks(current *plan.Plan) {
	for _, event := range []helm.Event{r.before, r.after} {
		var names []string
		for _, h := range r.hooksAt(event) {
			names = append(names, nameHook(h).String())
		}
		if len(names) > 0 {
			hooks := wording.Count(len(names), string(event)+" hook")
			current.Findings.Add(plan.Note(plan.TypeHook, "Helm runs %s: %s", hooks, strings.Join(names, ", ")))
		}
	}
}

// addHookDiff adds a hook to the plan unless both sides are equal. One side may be empty.
func (r Hooked) addHookDiff(current *plan.Plan, h helm.Hook, after, before []object.Object) {
	diff := planner.Against(after, before, nil, nil).Objects[0]
	if diff.Op == plan.OpNone {
		return
	}
	events, runs := r.listEvents(h)
	diff.Hook.Events = events
	diff.Hook.Runs = &runs
	diff.Masking.Masker = current.Masker
	current.Hooks = append(current.Hooks, diff)
}
