package releases

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// A manifest with charts takes over the whole release that Helm has installed: also the objects
// that the chart no longer has. They are deleted, or else recorded and left over. In the
// end Helm no longer lists the release.

// Takeover takes over one release.
type Takeover struct {
	helm.Key
	Manifest string
	// former are the objects that the chart no longer has.
	former []formerObject
	// incompleteErr is the reason why some of these objects are unknown. Helm then keeps the release.
	incompleteErr error
	// stored is Helm's revision, and deployed has its objects with their namespaces.
	stored   storage.Release
	deployed []object.Object
}

// formerObject is a live object of a release. rendered is the object in Helm's manifest.
type formerObject struct {
	inventory.Found
	entry    state.Entry
	rendered object.Object
}

// takeoverPlanner finds the objects of releases that no input has.
type takeoverPlanner struct {
	Set
	inputs []planner.Input
	claims planner.Claims
}

// PlanTakeovers reads the releases that the inputs take over from Helm.
func (s Set) PlanTakeovers(
	ctx context.Context, inputs []planner.Input, policy planner.Policy, claims planner.Claims,
) ([]Takeover, error) {
	t := takeoverPlanner{Set: s, inputs: inputs, claims: claims}
	var out []Takeover
	for i := range inputs {
		if policy.AdoptApplied && !inputs[i].Record.Exists {
			s.reportUnknownReleases(ctx, inputs[i].Manifest)
		}
		s.compareAdoptedValues(ctx, inputs[i].Manifest)
		for _, key := range s.findListedReleases(inputs[i].Manifest) {
			planned, err := t.planTakeover(ctx, inputs[i].Manifest, key, policy.AdoptApplied)
			if err != nil {
				return nil, err
			}
			if planned != nil {
				out = append(out, *planned)
			}
		}
	}
	return out, nil
}

// findListedReleases returns the releases of a selected manifest that Helm still lists.
func (s Set) findListedReleases(manifest string) []helm.Key {
	var out []helm.Key
	built, _ := s.findResult(manifest)
	for _, r := range built.Releases {
		key := newKey(r)
		if s.Listed[key] > 0 {
			out = append(out, key)
		}
	}
	return out
}

// planTakeover reads a release. It returns nil if the release stays with its controller, with a remark.
func (s takeoverPlanner) planTakeover(
	ctx context.Context, manifest string, key helm.Key, adopt bool,
) (*Takeover, error) {
	found := fmt.Sprintf("manifest %s: Helm has installed release %s in namespace %s",
		manifest, key.Name, key.Namespace)
	stored, err := storage.Read(ctx, s.Client, s.StorageNamespaces.Locate(key))
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case errors.Is(err, storage.ErrUnavailable): // only the release tells which live values are secret
		return nil, host.Unwritten(fmt.Errorf("%s, but %w\nrun the command again", found, err))
	case err != nil:
		s.Remarks.Add(plan.Caution(plan.TypeHelmRelease,
			"%s, but the release can't be read: %v. Objects that were removed from the chart can't be found.",
			found, err).In(manifest))
		unknown := plan.NotChecked(failon.TypeHelmValues,
			"manifest %s: not checked: whether this run has the values of Helm's release %s", manifest, key.Name)
		s.Remarks.Add(unknown.In(manifest))
		return &Takeover{
			Key:           key,
			Manifest:      manifest,
			incompleteErr: fmt.Errorf("the release can't be read: %w", err),
		}, nil
	}
	s.Hide(stored)                                             // the live objects still have these values
	if stored.Controller.Exists && !stored.Controller.IsFlux { // see CheckFlux
		s.Remarks.Add(plan.Caution(plan.TypeHelmRelease,
			"manifest %s: %s owns release %s, and would install it again. Before you apply, suspend that controller",
			manifest, stored.Controller, key.Name).In(manifest))
	}
	s.compareValues(manifest, key, stored)
	if stored.ServerSide && stored.Controller.Exists && !adopt {
		s.Remarks.Add(plan.Note(plan.TypeHelmRelease,
			"%s, and its controller owns the fields of its objects: use --adopt to take them over. Without it, the release stays with Helm", found))
		return nil, nil
	}
	s.Remarks.Add(plan.Note(plan.TypeHelmRelease,
		"%s. An apply takes over the release's objects, and removes their meta.helm.sh annotations. Helm will then no longer list the release",
		found))
	t := &Takeover{Key: key, Manifest: manifest, stored: stored}
	return t, s.findFormerObjects(ctx, t)
}

// findFormerObjects finds the live objects of a release that no manifest of the run has. Objects that
// belong to another release or to another record by now are left alone.
func (s takeoverPlanner) findFormerObjects(ctx context.Context, t *Takeover) error {
	missing, err := s.findMissingObjects(ctx, t)
	if err != nil {
		return err
	}
	if len(missing) == 0 {
		return nil
	}
	entries := make([]state.Entry, 0, len(missing))
	for k := range missing {
		entries = append(entries, state.Entry{Key: k})
	}
	slices.SortFunc(entries, func(a, b state.Entry) int { return strings.Compare(a.Key.String(), b.Key.String()) })
	live, err := inventory.Live(ctx, s.Client, entries)
	if err != nil {
		return err
	}
	for _, e := range entries {
		found := live[e.Key]
		if found.Err != nil {
			s.Remarks.Add(plan.Caution(plan.TypeHelmRelease,
				"%s was removed from the chart of release %s and can't be read: %v",
				e.Key.Ref(), t.Name, found.Err).About(e.Key.Ref()))
			t.incompleteErr = fmt.Errorf("%s can't be read", e.Key.Ref())
		}
		if found.Object == nil || helm.FindRelease(found.Object.Object) != t.Key {
			continue
		}
		owner, err := s.claims.FindOutside(ctx, e.Key.Ref())
		if err != nil {
			return err
		}
		if owner.Manifest != "" {
			s.Remarks.Add(plan.Note(plan.TypeHelmRelease,
				"%s was removed from the chart of release %s and stays with manifest %s",
				e.Key.Ref(), t.Name, owner.Manifest).About(e.Key.Ref()))
			continue
		}
		e.UID = string(found.Object.GetUID())
		t.former = append(t.former, formerObject{found, e, missing[e.Key]})
	}
	return nil
}

// findMissingObjects returns the objects of a release that no manifest of the run has. It ignores kinds
// that the cluster doesn't serve, since their objects can't exist. It also sets t.deployed.
func (s takeoverPlanner) findMissingObjects(ctx context.Context, t *Takeover) (map[state.Key]object.Object, error) {
	desired := s.collectDesiredRefs()
	out := map[state.Key]object.Object{}
	for _, o := range t.stored.Objects {
		keys, err := inventory.OfRelease(ctx, s.Client, t.Manifest, t.Namespace, []object.Object{o})
		if plan.IsUnserved(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		placed := o.DeepCopy()
		placed.Unstructured().SetNamespace(keys[0].Namespace)
		t.deployed = append(t.deployed, placed)
		if !desired[keys[0].Ref()] {
			out[keys[0]] = o
		}
	}
	return out, nil
}

// collectDesiredRefs returns the objects of all manifests of the run, the hooks of their charts, and the
// objects that charts render only for an installation.
func (s takeoverPlanner) collectDesiredRefs() map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, in := range s.inputs {
		for _, o := range in.Objects {
			out[o.Ref()] = true
		}
	}
	for _, r := range s.Results {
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
				ref.Namespace = newKey(release).Namespace
				out[ref] = true
			}
		}
	}
	return out
}

// WarnAboutOthers warns if a chart writes objects of a Helm release with another name. That
// release isn't taken over.
func (s Set) WarnAboutOthers(current *plan.Plan) (findings plan.Findings) {
	seen := map[helm.Key]bool{{}: true}
	for _, r := range s.Results {
		for _, release := range r.Releases {
			seen[newKey(release)] = true
		}
	}
	for _, o := range current.Objects {
		key := helm.FindRelease(o.Live)
		if seen[key] || !o.Op.Writes() || o.IsRemovedFromFiles() {
			continue
		}
		built, _ := s.findResult(o.Manifest)
		if len(built.Releases) > 0 {
			seen[key] = true
			findings.Add(plan.Caution(plan.TypeHelmRelease,
				"manifest %s: it applies objects of Helm release %s in namespace %s, "+
					"which stays with Helm and can still delete them. To take the release over, use its name and namespace for the chart",
				o.Manifest, key.Name, key.Namespace).In(o.Manifest))
		}
	}
	return findings
}

// ConflictsWithHelm reports whether the written objects have fields that Helm's server-side apply can no longer change.
func (t Takeover) ConflictsWithHelm(written map[object.Ref]bool) bool {
	return t.stored.ServerSide && slices.ContainsFunc(t.deployed, func(o object.Object) bool { return written[o.Ref()] })
}

func (t Takeover) hasFormer(ref object.Ref) bool {
	return slices.ContainsFunc(t.former, func(f formerObject) bool { return f.entry.Key.Ref() == ref })
}

// FinishTakeovers makes Helm no longer list the releases that were taken over. It returns an error for
// each release that Helm still lists, since Helm can still delete its objects.
func (s Set) FinishTakeovers(ctx context.Context, takeovers []Takeover) (taken []helm.Key, err error) {
	var failed []error
	for _, t := range takeovers {
		stored := s.StorageNamespaces.Locate(t.Key)
		err := t.incompleteErr
		if err == nil {
			err = storage.Unlist(ctx, s.Client, stored)
		}
		if err != nil {
			command := s.Commands.Kubectl("label", "secret,configmap", "-n", stored.Namespace,
				"-l", "owner=helm,name="+t.Name, "owner=tazuna", "--overwrite")
			failed = append(failed, fmt.Errorf("the takeover of release %s is incomplete, and Helm still lists it: %w\n"+
				"Fix the cause and apply again, or end the takeover yourself:\n  %s", t.Name, err, command))
			continue
		}
		taken = append(taken, stored)
	}
	return taken, errors.Join(failed...)
}
