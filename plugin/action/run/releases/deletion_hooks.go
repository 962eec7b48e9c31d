package releases

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A record names the hooks that a chart runs before and after its deletion. destroy can
// then check whether it still has the charts of these hooks.

// releasesWithDeletionHooks are the releases of a manifest that have hooks around their deletion.
func (s Set) releasesWithDeletionHooks(manifest string) []Hooked {
	r, _ := s.findResult(manifest)
	return withDeletionHooks(manifest, r.Releases)
}

// HasDeletionHooks reports whether a release of a manifest has hooks around its deletion.
func HasDeletionHooks(r builder.Result) bool {
	return len(withDeletionHooks(r.Manifest, r.Releases)) > 0
}

func withDeletionHooks(manifest string, releases []builder.Release) []Hooked {
	var out []Hooked
	for _, r := range releases {
		hooked := (Hooked{r, manifest, helm.PreDelete, helm.PostDelete})
		if hooked.hasHooks() {
			out = append(out, hooked)
		}
	}
	return out
}

// toRecordedHooks returns the deletion hooks as a record stores them, in a fixed order.
func toRecordedHooks(releases []Hooked) []state.ReleaseHooks {
	out := []state.ReleaseHooks{}
	for _, r := range releases {
		out = append(out, state.ReleaseHooks{Release: r.Name, Namespace: r.Namespace, Hooks: r.describeHooks("%s %s")})
	}
	slices.SortFunc(out, func(a, b state.ReleaseHooks) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Release, b.Release))
	})
	return out
}

// HooksToRecord returns the deletion hooks for the record of a manifest. They include the hooks of
// removed charts while objects of these charts remain. The result is nil for a manifest that wasn't
// built.
func (s Set) HooksToRecord(current *plan.Plan, manifest string) []state.ReleaseHooks {
	_, built := s.findResult(manifest)
	if !built {
		return nil
	}
	out := toRecordedHooks(s.releasesWithDeletionHooks(manifest))
	isOfManifest := func(l plan.Leftover) bool { return l.Manifest == manifest && !l.Outlives }
	rec := s.Records[manifest]
	if rec != nil && (current.Partial(manifest) || slices.ContainsFunc(current.Leftover, isOfManifest)) {
		out = append(out, state.Missing(rec.DeleteHooks, out)...)
	}
	return out
}

// UpdateDeletionHooks plans to write records whose hooks differ from the hooks of the charts. It
// warns about hooks that don't run because their chart was removed from the file.
func (s Set) UpdateDeletionHooks(_ context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	current := d.Plan
	for _, m := range current.Manifests {
		hooks := s.HooksToRecord(current, m.Name)
		if hooks == nil || m.Record == nil || !m.Record.Exists {
			continue
		}
		if !current.Partial(m.Name) && !state.EqualHooks(hooks, m.Record.DeleteHooks) {
			decided = append(decided, planner.SuggestRepair(m.Name, "the record doesn't list the deletion hooks of its charts yet"))
		}
		deletes := func(o *plan.Object) bool { return o.Manifest == m.Name && o.Op == plan.OpDelete }
		if !slices.ContainsFunc(current.Objects, deletes) {
			continue
		}
		for _, lost := range state.Missing(m.Record.DeleteHooks, hooks) {
			decided = append(decided, planner.Remark(plan.Caution(plan.TypeHook,
				"manifest %s: the chart of release %s was removed from the file, so its deletion hooks don't run: %s", m.Name, lost.Release, strings.Join(lost.Hooks, ", ")).In(m.Name)))
		}
	}
	return decided, nil
}

// ToDestroy returns the releases of a manifest whose deletion hooks run.
func (s Set) ToDestroy(current *plan.Plan, manifest string) []Hooked {
	return withDeletionHooks(manifest, s.listDestroyed(current, manifest))
}

// listDestroyed returns the releases of a manifest that have objects to delete. Only their
// hooks run, because an earlier run may have deleted objects that the other hooks need.
func (s Set) listDestroyed(current *plan.Plan, manifest string) []builder.Release {
	if current.Partial(manifest) {
		return nil
	}
	var deleted []object.Ref
	for _, o := range current.Objects {
		if o.Manifest == manifest && o.Op == plan.OpDelete {
			deleted = append(deleted, o.Ref)
		}
	}
	built, _ := s.findResult(manifest)
	return slice.Filter(built.Releases, func(r builder.Release) bool {
		if len(r.Objects) == len(r.Definitions) && isInstalled(s.Records[manifest], r) {
			return true // a chart of only hooks and crds/
		}
		return slices.ContainsFunc(deleted, func(ref object.Ref) bool {
			return belongsToRelease(ref, r, built.Releases)
		})
	})
}

// belongsToRelease reports whether a deleted object shows that a release still exists. An object that no
// release of the manifest has is part of each: the chart has changed since the last apply.
// Objects of protected kinds, such as Namespaces, often outlive their release. So they count only
// for a release that has no others.
func belongsToRelease(ref object.Ref, release builder.Release, all []builder.Release) bool {
	if prune.IsProtected(ref) {
		others := slices.ContainsFunc(release.Objects, func(own object.Ref) bool { return !prune.IsProtected(own) })
		return !others && HasObject(release, ref)
	}
	return HasObject(release, ref) || !slices.ContainsFunc(all, func(r builder.Release) bool { return HasObject(r, ref) })
}

// AnnounceDeletionHooks names the hooks that destroy would run.
func (s Set) AnnounceDeletionHooks(current *plan.Plan) (findings plan.Findings) {
	for _, built := range s.Results {
		if current.Partial(built.Manifest) && len(s.releasesWithDeletionHooks(built.Manifest)) > 0 {
			findings.Add(plan.Note(plan.TypeHook,
				"manifest %s: its deletion hooks don't run, because only some objects are selected",
				built.Manifest).In(built.Manifest))
		}
		for _, r := range s.ToDestroy(current, built.Manifest) {
			for _, text := range r.describeHooks("destroy runs the %s hook %s") {
				findings.Add(plan.Note(plan.TypeHook, "manifest %s: %s of release %s",
					r.manifest, text, r.Name).In(r.manifest))
			}
		}
	}
	return findings
}

// CheckLostHooks returns an error for a destroyed manifest whose record names hooks of a release that this
// run hasn't rendered. With noHooks it only reports them.
func (s Set) CheckLostHooks(name string, noHooks bool) error {
	built, _ := s.findResult(name)
	var known []state.ReleaseHooks
	for _, r := range built.Releases {
		known = append(known, state.ReleaseHooks{Release: r.Name, Namespace: r.Namespace})
	}
	for _, lost := range state.Missing(s.Records[name].DeleteHooks, known) {
		text := fmt.Sprintf("manifest %s: release %s has deletion hooks (%s)",
			name, lost.Release, strings.Join(lost.Hooks, ", "))
		if noHooks {
			s.Remarks.Add(plan.Note(plan.TypeHook, "%s: they don't run", text))
			continue
		}
		return fmt.Errorf("%s, but no file of this run has its chart: use the tazuna.yaml that has the chart or --chart, or --no-hooks to delete without them; nothing was deleted", text)
	}
	return nil
}

// ListChangedDeletionHooks names the deletion hooks of a manifest's destroyed releases that differ from those of
// the last apply, or that only one of the two renderings has.
func (s Set) ListChangedDeletionHooks(current *plan.Plan, manifest string) []string {
	changed := sets.New[string]()
	for _, release := range s.listDestroyed(current, manifest) {
		r := Hooked{release, manifest, helm.PreDelete, helm.PostDelete}
		hooks, _ := s.findChangedHooks(r)
		release.Hooks = hooks
		changed.Insert(Hooked{release, manifest, r.before, r.after}.describeHooks("%s %s")...)
		for _, recorded := range s.Records[manifest].DeleteHooks {
			if recorded.Release == r.Name && recorded.Namespace == r.Namespace {
				changed.Insert(sets.List(sets.New(recorded.Hooks...).Delete(r.describeHooks("%s %s")...))...)
			}
		}
	}
	return sets.List(changed)
}
