package run

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// A manifest with charts takes over the whole release that Helm has installed: also the objects
// that the chart no longer has. They are recorded and left over, or deleted with --prune. In the
// end Helm no longer lists the release.

// helmTakeover takes over one release.
type helmTakeover struct {
	releaseKey
	manifest string
	// former are the objects that the chart no longer has.
	former []formerObject
}

// formerObject is a live object of a release. rendered is the object in Helm's manifest.
type formerObject struct {
	inventory.Found
	entry    state.Entry
	rendered object.Object
}

// takeOverReleases adds the objects that were removed from the charts of Helm's releases to the
// inputs.
func (p *Prepared) takeOverReleases(ctx context.Context, policy planner.Policy) ([]planner.Input, []helmTakeover, error) {
	inputs := slices.Clone(p.inputs)
	var out []helmTakeover
	for i := range inputs {
		if policy.AdoptApplied && !inputs[i].Record.Exists {
			p.noteUnknownReleases(inputs[i].Manifest)
		}
		for _, key := range p.helmReleasesOf(inputs[i].Manifest) {
			t, err := p.planTakeover(ctx, inputs[i].Manifest, key, policy.AdoptApplied)
			if err != nil {
				return nil, nil, err
			}
			if t == nil {
				continue
			}
			out = append(out, *t)
			if err := p.addFormer(ctx, &inputs[i], *t, policy.Prune); err != nil {
				return nil, nil, err
			}
		}
	}
	return inputs, out, nil
}

// helmReleasesOf returns the releases of a selected manifest that Helm still lists.
func (p *Prepared) helmReleasesOf(manifest string) []releaseKey {
	var out []releaseKey
	built, _ := p.resultOf(manifest)
	for _, r := range built.Releases {
		if key := p.keyOf(r); p.helmReleases[key] {
			out = append(out, key)
		}
	}
	return out
}

// noteUnknownReleases names the releases of a manifest that --adopt can't take over from Helm.
func (p *Prepared) noteUnknownReleases(manifest string) {
	built, _ := p.resultOf(manifest)
	for _, r := range built.Releases {
		if key := p.keyOf(r); !p.helmReleases[key] && p.loaded.Selected[manifest] {
			p.host.Note("manifest %s: found no Helm release %s in namespace %s. To take one over, check the release's name and namespace", manifest, key.name, key.namespace)
		}
	}
}

// planTakeover reads a release. It returns nil if the release stays with Helm, and prints why.
func (p *Prepared) planTakeover(ctx context.Context, manifest string, key releaseKey, adopt bool) (*helmTakeover, error) {
	found := fmt.Sprintf("manifest %s: Helm has installed release %s in namespace %s", manifest, key.name, key.namespace)
	stored, err := takeover.ReadHelmRelease(ctx, p.client, key.namespace, key.name)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		p.host.Warn("%s, but the release can't be read: %v. Objects that were removed from the chart can't be found.", found, err)
		return nil, nil
	case stored.ServerSide && !adopt:
		p.host.Note("%s and owns the fields of its objects: use --adopt to take them over. Without it, the release stays with Helm", found)
		return nil, nil
	}
	command := "An apply"
	if stored.ServerSide {
		command = "With --adopt, apply"
	}
	p.host.Note("%s. %s takes over the release's objects, and removes their meta.helm.sh annotations. Helm will then no longer list the release", found, command)
	former, err := p.formerObjects(ctx, manifest, key, stored.Objects)
	return &helmTakeover{releaseKey: key, manifest: manifest, former: former}, err
}

// formerObjects finds the live objects of a release that no manifest of the run has. Objects that
// belong to another release or to another record by now are left alone.
func (p *Prepared) formerObjects(ctx context.Context, manifest string, key releaseKey, rendered []object.Object) ([]formerObject, error) {
	missing, err := p.missingObjects(ctx, manifest, key, rendered)
	if err != nil || len(missing) == 0 {
		return nil, err
	}
	entries := make([]state.Entry, 0, len(missing))
	for k := range missing {
		entries = append(entries, state.Entry{Key: k})
	}
	slices.SortFunc(entries, func(a, b state.Entry) int { return strings.Compare(a.Key.String(), b.Key.String()) })
	live, err := inventory.Live(ctx, p.client, entries)
	if err != nil {
		return nil, err
	}
	others := p.owners()
	var out []formerObject
	for _, e := range entries {
		found := live[e.Key]
		if found.Err != nil {
			p.host.Warn("%s was removed from the chart of release %s and can't be read: %v", e.Key.Ref(), key.name, found.Err)
		}
		if found.Object == nil || !takeover.IsOfRelease(found.Object.GetAnnotations(), key.name, key.namespace) {
			continue
		}
		owner, err := others.find(ctx, "", e.Key.Ref())
		if err != nil {
			return nil, err
		}
		if owner.Manifest != "" {
			p.host.Note("%s was removed from the chart of release %s and stays with manifest %s", e.Key.Ref(), key.name, owner.Manifest)
			continue
		}
		e.UID = string(found.Object.GetUID())
		out = append(out, formerObject{found, e, missing[e.Key]})
	}
	return out, nil
}

// missingObjects returns the objects of a release that no manifest of the run has. It ignores kinds
// that the cluster doesn't serve, since their objects can't exist.
func (p *Prepared) missingObjects(ctx context.Context, manifest string, key releaseKey, rendered []object.Object) (map[state.Key]object.Object, error) {
	desired, out := p.desiredRefs(), map[state.Key]object.Object{}
	for _, o := range rendered {
		keys, err := inventory.OfRelease(ctx, p.client, manifest, key.namespace, []object.Object{o})
		if plan.IsUnserved(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if !desired[keys[0].Ref()] {
			out[keys[0]] = o
		}
	}
	return out, nil
}

// desiredRefs returns the objects of all manifests of the run, the hooks of their charts, and the
// objects that charts render only for an installation.
func (p *Prepared) desiredRefs() map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, in := range p.inputs {
		for _, o := range in.Objects {
			out[o.Ref()] = true
		}
	}
	for _, r := range p.results {
		for _, release := range r.Releases {
			var refs []object.Ref
			for _, h := range release.Hooks {
				refs = append(refs, h.Object.Ref())
			}
			for _, only := range release.InstallOnly {
				refs = append(refs, only.Ref)
			}
			for _, ref := range refs {
				out[ref] = true
				ref.Namespace = p.keyOf(release).namespace
				out[ref] = true
			}
		}
	}
	return out
}

// addFormer adds the former objects of a release to a manifest: as entries that can be deleted, or
// as objects that are recorded as they are.
func (p *Prepared) addFormer(ctx context.Context, in *planner.Input, t helmTakeover, prune bool) error {
	adoptables := takeover.Adoptables{Reader: p.client}
	for _, f := range t.former {
		if prune {
			in.Former = append(in.Former, planner.Former{Entry: f.entry, Marks: takeover.HelmMarks(t.name, t.namespace)})
			continue
		}
		body, err := adoptables.AppliedFieldsWithoutHelmLabel(ctx, f.Mapping, f.Object, f.rendered)
		if err != nil {
			return err
		}
		origin := object.Origin{File: "Helm release " + t.name}
		in.Objects = append(slices.Clip(in.Objects), object.Object{Body: body, Origin: origin})
	}
	return nil
}

// announceTakeovers lists the former objects of releases as left over, and gives a reason for the
// run if it writes no object.
func announceTakeovers(current *plan.Plan, takeovers []helmTakeover, prune bool) {
	for _, t := range takeovers {
		writes := false
		for _, o := range current.Objects {
			writes = writes || o.Manifest == t.manifest && o.Op.Writes()
			if !prune && o.Manifest == t.manifest && t.hasFormer(o.Ref) {
				o.Strategy.NoWait = true // the object may no longer be needed
				current.Leftover = append(current.Leftover, plan.NewLeftover(o.Manifest, o.Key))
			}
		}
		for i := range current.Manifests {
			if m := &current.Manifests[i]; m.Name == t.manifest && !writes {
				m.Repair = fmt.Sprintf("Helm still lists release %s", t.name)
			}
		}
	}
}

// warnAboutOtherReleases warns if a chart writes objects of a Helm release with another name. That
// release isn't taken over.
func (p *Prepared) warnAboutOtherReleases(current *plan.Plan) {
	seen := map[releaseKey]bool{{}: true}
	for _, r := range p.results {
		for _, release := range r.Releases {
			seen[p.keyOf(release)] = true
		}
	}
	for _, o := range current.Objects {
		var key releaseKey
		key.name, key.namespace = takeover.ReleaseName(o.Live)
		if seen[key] || !o.Op.Writes() || o.Leaves() {
			continue
		}
		if built, _ := p.resultOf(o.Manifest); len(built.Releases) > 0 {
			seen[key] = true
			current.Warnings = append(current.Warnings, fmt.Sprintf("manifest %s: it applies objects of Helm release %s in namespace %s, "+
				"which stays with Helm and can still delete them. To take the release over, use its name and namespace for the chart",
				o.Manifest, key.name, key.namespace))
		}
	}
}

func (t helmTakeover) hasFormer(ref object.Ref) bool {
	return slices.ContainsFunc(t.former, func(f formerObject) bool { return f.entry.Key.Ref() == ref })
}

// finishTakeovers makes Helm no longer list the releases that were taken over. Their Secrets stay,
// with another owner, so that this can be undone.
func (p *Planned) finishTakeovers(ctx context.Context) {
	for _, t := range p.takeovers {
		if err := p.hideRelease(ctx, t.releaseKey); err != nil {
			p.host.Warn("Helm still lists release %s: %v. To fix this, run `kubectl label secret -n %s -l owner=helm,name=%s owner=tazuna --overwrite`.",
				t.name, err, t.namespace, t.name)
			continue
		}
		p.host.Say("Took over release %s in namespace %s from Helm.\n"+
			"Helm's stored revisions stay, and block \"helm install %[1]s\". If you don't need that history, delete the revisions:\n"+
			"  kubectl delete secret,configmap -n %[2]s -l owner=tazuna,name=%[1]s\n"+
			"To return to Helm, see \"Back to Helm\" in docs/coming-from.md.", t.name, t.namespace)
	}
}

func (p *Prepared) hideRelease(ctx context.Context, key releaseKey) error {
	m, revisions, err := p.helmRevisions(ctx, key.namespace, key.name)
	if err != nil {
		return err
	}
	for _, u := range revisions {
		patch := []byte(`{"metadata":{"labels":{"owner":"tazuna"}}}`)
		if _, err := p.client.Patch(ctx, m, key.namespace, u.GetName(), types.MergePatchType, patch, cluster.WriteOptions{}); err != nil {
			return err
		}
	}
	return nil
}
