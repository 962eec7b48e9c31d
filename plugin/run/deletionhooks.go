package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// A record names the hooks that a chart runs before and after its deletion. destroy can
// then check whether it still has the charts of these hooks.

// releasesWithDeletionHooks are the releases of a manifest that have hooks around their deletion.
func (p *Prepared) releasesWithDeletionHooks(manifest string) []hookedRelease {
	r, _ := p.resultOf(manifest)
	return withDeletionHooks(manifest, r.Releases)
}

func withDeletionHooks(manifest string, releases []build.Release) []hookedRelease {
	var out []hookedRelease
	for _, r := range releases {
		if hooked := (hookedRelease{r, manifest, chart.PreDelete, chart.PostDelete}); hooked.hasHooks() {
			out = append(out, hooked)
		}
	}
	return out
}

// recordedForm returns the deletion hooks as a record stores them, in a fixed order.
func recordedForm(releases []hookedRelease) []state.ReleaseHooks {
	out := []state.ReleaseHooks{}
	for _, r := range releases {
		out = append(out, state.ReleaseHooks{Release: r.Name, Namespace: r.Namespace, Hooks: r.describeHooks("%s %s")})
	}
	slices.SortFunc(out, func(a, b state.ReleaseHooks) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Release, b.Release))
	})
	return out
}

// hooksToRecord returns the deletion hooks for the record of a manifest. They include the hooks of
// removed charts while objects of these charts remain. The result is nil for a manifest that wasn't
// built.
func (p *Prepared) hooksToRecord(current *plan.Plan, manifest string) []state.ReleaseHooks {
	if _, built := p.resultOf(manifest); !built || slices.Contains(p.recordOnly, manifest) {
		return nil
	}
	out := recordedForm(p.releasesWithDeletionHooks(manifest))
	isOfManifest := func(l plan.Leftover) bool { return l.Manifest == manifest }
	if rec := p.records[manifest]; rec != nil && (current.Partial(manifest) || slices.ContainsFunc(current.Leftover, isOfManifest)) {
		out = append(out, state.Missing(rec.DeleteHooks, out)...)
	}
	return out
}

// updateDeletionHooks plans to write records whose hooks differ from the hooks of the charts. It
// warns about hooks that don't run because their chart was removed from the file.
func (p *Prepared) updateDeletionHooks(current *plan.Plan) {
	for i := range current.Manifests {
		m := &current.Manifests[i]
		hooks := p.hooksToRecord(current, m.Name)
		if hooks == nil || m.Record == nil || !m.Record.Exists {
			continue
		}
		if m.Repair == "" && !current.Partial(m.Name) && !state.EqualHooks(hooks, m.Record.DeleteHooks) {
			m.Repair = "the record doesn't list the deletion hooks of its charts yet"
		}
		deletes := func(o *plan.Object) bool { return o.Manifest == m.Name && o.Op == plan.OpDelete }
		if !slices.ContainsFunc(current.Objects, deletes) {
			continue
		}
		for _, lost := range state.Missing(m.Record.DeleteHooks, hooks) {
			current.Warnings = append(current.Warnings, fmt.Sprintf(
				"manifest %s: the chart of release %s was removed from the file, so its deletion hooks don't run: %s", m.Name, lost.Release, strings.Join(lost.Hooks, ", ")))
		}
	}
}

// renderDeletionHooks renders the charts of the destroyed manifests to get their hooks. The objects
// to delete come from the records.
func (p *Prepared) renderDeletionHooks(ctx context.Context, names []string) error {
	charts := *p.loaded
	charts.Manifests = slices.DeleteFunc(slices.Clone(p.loaded.Manifests), func(m build.Manifest) bool {
		return !slices.Contains(names, m.Name) || p.records[m.Name] == nil || !build.HasReleases(m.Type)
	})
	built, err := p.host.buildEach(ctx, &charts, BuildOptions{Client: p.client, namespaces: p.recordedNamespaces(), history: p.history})
	if err != nil {
		return fmt.Errorf("%w\nthe deletion hooks are unknown: use --no-hooks to delete without them", err)
	}
	for _, r := range built.Results {
		p.results = append(p.results, build.Result{Manifest: r.Manifest, Releases: r.Releases})
	}
	return nil
}

// releasesToDestroy returns the releases of a manifest that have objects to delete. Only their
// hooks run, because an earlier run may have deleted objects that the other hooks need.
func (p *Prepared) releasesToDestroy(current *plan.Plan, manifest string) []hookedRelease {
	if current.Partial(manifest) {
		return nil
	}
	var deleted []object.Ref
	for _, o := range current.Objects {
		if o.Manifest == manifest && o.Op == plan.OpDelete {
			deleted = append(deleted, o.Ref)
		}
	}
	built, _ := p.resultOf(manifest)
	return slices.DeleteFunc(p.releasesWithDeletionHooks(manifest), func(r hookedRelease) bool {
		return !slices.ContainsFunc(deleted, func(ref object.Ref) bool { return isPartOf(ref, r.Release, built.Releases) })
	})
}

// isPartOf reports whether a deleted object shows that a release still exists. An object that no
// release of the manifest has is part of each: the chart has changed since the last apply.
// Objects of protected kinds, such as Namespaces, often outlive their release. So they count only
// for a release that has no others.
func isPartOf(ref object.Ref, release build.Release, all []build.Release) bool {
	isProtected := func(ref object.Ref) bool { return slices.Contains(prune.DefaultProtectedKinds(), ref.GroupKind()) }
	if isProtected(ref) {
		others := slices.ContainsFunc(release.Objects, func(own object.Ref) bool { return !isProtected(own) })
		return !others && contains(release, ref)
	}
	return contains(release, ref) || !slices.ContainsFunc(all, func(r build.Release) bool { return contains(r, ref) })
}

// announceDeletionHooks adds the hooks that destroy would run to the plan.
func (p *Prepared) announceDeletionHooks(current *plan.Plan) {
	for _, built := range p.results {
		if current.Partial(built.Manifest) && len(p.releasesWithDeletionHooks(built.Manifest)) > 0 {
			current.Notes = append(current.Notes, fmt.Sprintf("manifest %s: its deletion hooks don't run, because only some objects are selected", built.Manifest))
		}
		for _, r := range p.releasesToDestroy(current, built.Manifest) {
			for _, text := range r.describeHooks("destroy runs the %s hook %s") {
				current.Notes = append(current.Notes, fmt.Sprintf("manifest %s: %s of release %s", r.manifest, text, r.Name))
			}
		}
	}
}

// refuseLostHooks refuses to destroy a manifest whose record names hooks that no chart of
// this run has. With noHooks it only reports them.
func (p *Prepared) refuseLostHooks(noHooks bool) error {
	for _, name := range p.recordOnly {
		known := recordedForm(p.releasesWithDeletionHooks(name))
		for _, lost := range state.Missing(p.records[name].DeleteHooks, known) {
			text := fmt.Sprintf("manifest %s: release %s has deletion hooks (%s)", name, lost.Release, strings.Join(lost.Hooks, ", "))
			if noHooks {
				p.host.Note("%s: they don't run", text)
				continue
			}
			return refusal("%s, but no file of this run has its chart: use the tazuna.yaml that has the chart, or --no-hooks to delete without them; nothing was deleted", text)
		}
	}
	return nil
}
