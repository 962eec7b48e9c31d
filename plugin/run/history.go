package run

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// history tells charts whether they are installed or upgraded. It implements build.History for one
// manifest. A saved plan takes precedence over the record.
type history struct {
	prepared *Prepared
	manifest string
}

func (p *Prepared) history(manifest string) build.History { return history{p, manifest} }

// Revision implements build.History.
func (h history) Revision(r build.Release) (revision int, known bool) {
	if s, ok := h.saved(r); ok {
		return s.Revision, s.Exists
	}
	rec := h.prepared.records[h.manifest]
	if rec == nil || rec.LastSyncedAt.IsZero() {
		return 1, false
	}
	last, recorded := rec.Rendering(r.Name, r.Namespace)
	if recorded && last.Inputs == r.Inputs {
		return last.Revision, true
	}
	return last.Revision + 1, recorded
}

// Exists implements build.History. A release that Helm has installed exists too.
func (h history) Exists(ctx context.Context, r build.Release) bool {
	if s, ok := h.saved(r); ok {
		return s.Exists
	}
	return isInstalled(h.prepared.records[h.manifest], r) || h.prepared.isHelmRelease(ctx, h.prepared.keyOf(r))
}

func (h history) saved(r build.Release) (saved.Release, bool) {
	for _, s := range h.prepared.saved {
		if s.Manifest == h.manifest && s.Name == r.Name && s.Namespace == r.Namespace {
			return s, true
		}
	}
	return saved.Release{}, false
}

// releases returns the releases for a saved plan.
func (p *Prepared) releases() []saved.Release {
	var out []saved.Release
	for _, result := range p.results {
		for _, r := range result.Releases {
			if p.loaded.Selected[result.Manifest] && r.Revision > 0 {
				out = append(out, saved.Release{Manifest: result.Manifest, Name: r.Name, Namespace: r.Namespace, Revision: r.Revision, Exists: r.Exists})
			}
		}
	}
	return out
}

// renderings returns the release data to store in the record of a manifest. It is nil for a
// manifest that wasn't built.
func (p *Prepared) renderings(manifest string) []state.Rendering {
	result, _ := p.resultOf(manifest)
	var out []state.Rendering
	for _, r := range result.Releases {
		if r.Revision > 0 {
			out = append(out, state.Rendering{Release: r.Name, Namespace: r.Namespace, Revision: r.Revision, Inputs: r.Inputs})
		}
	}
	return out
}

// leaveInstallOnly keeps the live objects and values that charts render only for an installation.
// Objects that an upgrade doesn't render stay in the cluster and in the record.
func (p *Prepared) leaveInstallOnly() {
	var more rules.Config
	for _, result := range p.results {
		stay := map[object.Ref]bool{}
		rec := p.records[result.Manifest]
		for _, release := range result.Releases {
			for _, only := range release.InstallOnly {
				of := build.Release{Objects: []object.Ref{only.Ref}}
				if len(only.Paths) > 0 {
					more.RebaseRules = append(more.RebaseRules, installOnlyRules(release.Name, of, only.Paths, result.Objects)...)
					continue
				}
				for _, e := range rec.Entries {
					stay[e.Key.Ref()] = stay[e.Key.Ref()] || contains(of, e.Key.Ref())
				}
			}
		}
		if len(stay) > 0 {
			p.records[result.Manifest] = rec.Without(stay)
		}
	}
	if len(more.RebaseRules) > 0 {
		all := p.rules.With(more)
		p.rules = &all
	}
}

// installOnlyRules returns rules that keep the live values of fields.
func installOnlyRules(release string, of build.Release, paths [][]any, objects []object.Object) []rules.RebaseRule {
	var out []rules.RebaseRule
	for _, o := range objects {
		ref := o.Ref()
		if !contains(of, ref) {
			continue
		}
		rule := rules.RebaseRule{
			At:       rules.Place{Rule: "the chart of release " + release + ", which sets it only for an installation"},
			Matchers: []rules.ResourceMatcher{{Type: rules.MatchKindNamespaceName, Kind: ref.Kind, Namespace: ref.Namespace, Name: ref.Name}},
			Type:     rules.RebaseCopy, Sources: []rules.RebaseSource{rules.SourceExisting, rules.SourceNew},
		}
		for _, path := range paths {
			rule.Paths = append(rule.Paths, rulePath(path))
		}
		out = append(out, rule)
	}
	return out
}

// rulePath converts a path of build.InstallOnly. The values of a Secret are always compared as data.
func rulePath(path []any) rules.RulePath {
	var out rules.RulePath
	for i, part := range path {
		switch part := part.(type) {
		case int:
			out = append(out, rules.PathPart{Index: &part})
		case string:
			if i == 0 && part == "stringData" {
				part = "data"
			}
			out = append(out, rules.PathPart{Key: part})
		}
	}
	return out
}
