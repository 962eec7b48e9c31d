package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Versions describes how a run handles the earlier versions of a manifest's versioned objects. The
// desired versions are in Input.Objects.
type Versions struct {
	// Kept lists earlier versions that stay unchanged although they aren't in the files.
	Kept []object.Ref
	// shown maps each new version to the version that its diff is based on.
	shown map[object.Ref]object.Ref
	// surplus lists the oldest versions beyond the number to keep. They are deleted last, even
	// without --prune, because the object itself sets that number.
	surplus []object.Ref
}

// Keeps reports whether an object is an earlier version that stays.
func (v Versions) Keeps(ref object.Ref) bool { return slices.Contains(v.Kept, ref) }

// WithVersions renames objects with the annotation kapp.k14s.io/versioned to their desired
// versions, and updates the references to them. It reads the existing versions from the record, or
// from the cluster if the record has no version of an object.
func (p Planner) WithVersions(ctx context.Context, in Input) (Input, error) {
	if p.Policy.Rules == nil || !slices.ContainsFunc(in.Objects, rules.IsVersioned) {
		return in, nil
	}
	existing, err := p.existingVersions(ctx, in)
	if err != nil {
		return in, err
	}
	same := func(desired object.Object, existing object.Ref) (bool, error) {
		return p.sameVersion(ctx, in, desired, existing)
	}
	out, err := rules.PlanVersions(in.Objects, existing, p.Policy.Rules.TemplateRules, same)
	if err != nil {
		return in, err
	}
	if err := unique(out.Objects); err != nil {
		return in, err
	}
	in.Objects = out.Objects
	in.Versions = Versions{Kept: out.Kept, shown: out.Shown, surplus: out.Surplus}
	return in, nil
}

// unique fails if the name of a version collides with another object in the files.
func unique(objects []object.Object) error {
	from := map[object.Ref]object.Object{}
	for _, o := range objects {
		if first, twice := from[o.Ref()]; twice {
			return fmt.Errorf("%s: %s is also the name of a version of the object in %s", o.Origin, o.Ref(), first.Origin)
		}
		from[o.Ref()] = o
	}
	return nil
}

// existingVersions lists the existing objects that may be a version or its unversioned predecessor.
func (p Planner) existingVersions(ctx context.Context, in Input) ([]object.Ref, error) {
	var out []object.Ref
	known := map[object.Ref]bool{}
	if in.Record != nil {
		for _, e := range in.Record.Entries {
			ref := e.Key.Ref()
			out = append(out, ref)
			base, _, ok := rules.SplitVersion(ref.Name)
			ref.Name = base
			known[ref] = known[ref] || ok
		}
	}
	listed := map[object.Ref]bool{}
	for _, o := range in.Objects {
		base := o.Ref()
		base.Name, _, _ = rules.SplitVersion(base.Name)
		where := base
		where.Name = ""
		if !rules.IsVersioned(o) || known[base] || listed[where] {
			continue
		}
		listed[where] = true
		live, err := p.liveVersions(ctx, o)
		if err != nil {
			return nil, err
		}
		out = append(out, live...)
	}
	return out, nil
}

// liveVersions lists the live versions with the object's kind and namespace. It returns nil if
// listing is forbidden or unsupported. The plan reports unreadable objects later.
func (p Planner) liveVersions(ctx context.Context, o object.Object) ([]object.Ref, error) {
	m, err := p.Cluster.Mapping(ctx, o.Ref().GroupKind(), o.GVK().Version)
	if err != nil {
		return nil, nil //nolint:nilerr // the plan reports kinds that are not served
	}
	list, err := p.Cluster.List(ctx, m, cluster.ListOptions{Namespace: o.Namespace(), MetadataOnly: true})
	if apierrors.IsForbidden(err) || apierrors.IsMethodNotSupported(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for versions of %s: %w", o.Ref(), err)
	}
	var out []object.Ref
	for _, u := range list {
		ref := object.Ref{Group: m.GVK.Group, Kind: m.GVK.Kind, Namespace: u.GetNamespace(), Name: u.GetName()}
		if rules.IsVersion(u.Object) || ref == o.Ref() {
			out = append(out, ref)
		}
	}
	return out, nil
}

// sameVersion reports whether the desired object equals the existing version of the same name. It
// uses the recorded hash, or else the live object. A missing version counts as equal, since it can
// be recreated.
func (p Planner) sameVersion(ctx context.Context, in Input, want object.Object, ref object.Ref) (bool, error) {
	if in.Record != nil {
		if entry, ok := in.Record.Find(ref); ok && entry.ContentHash != "" {
			same, err := p.Hasher.Matches(want.Body, entry.ContentHash)
			if err == nil || !errors.Is(err, mask.ErrNoHashKey) {
				return same, err
			}
		}
	}
	w := p.newCandidate(ctx, in, want, nil)
	if w.out.Err != nil {
		return true, nil // the plan reports the error
	}
	live, err := p.getOne(ctx, w.out.Mapping, ref)
	switch {
	case apierrors.IsForbidden(err) || err == nil && live == nil:
		return true, nil
	case err != nil:
		return false, err
	}
	setLive(w.out, live)
	p.readSchema(ctx, w, true)
	ready := p.makeReady(w, nil)
	e, err := p.gather(ctx, w, &ready)
	if err != nil {
		return false, err
	}
	return !slices.ContainsFunc(e.cmp.Findings, needsNewVersion), nil
}

// needsNewVersion reports whether a difference requires a new version. Server defaults don't,
// although managedFields assigns them to the object's creator.
func needsNewVersion(f compare.Finding) bool {
	root := f.Path[0].FieldName
	return !f.Guessed || root != nil && (*root == "data" || *root == "binaryData")
}

// showVersion puts the previous version on the left side of a new version's diff.
func (p Planner) showVersion(ctx context.Context, w *candidate, found liveSet, ready prepared) {
	o, before := w.out, found[w.shown]
	if before == nil || o.Op != OpCreate {
		return
	}
	p.readSchema(ctx, w, true)
	live := renamed(comparable(before.Object), o.Ref.Name)
	last, known := annotated(before.Object, kappOriginal)
	if applied := withoutIgnoredStatus(w.shownEntry.LastApplied()); applied != nil {
		last, known = reveal(p.Hasher, w.shownEntry, applied, ready.desired, live), true
	}
	if known {
		last = renamed(last, o.Ref.Name)
	}
	for _, f := range compare.Bodies(ready.desired, last, live, w.schema, !object.BuiltIn(o.Ref.Group), p.Policy.Excluded).Findings {
		verdict := VerdictChange
		if !f.Desired.OK {
			verdict = VerdictRemove
		}
		o.Differences = append(o.Differences, difference(f, verdict, compare.Ownership{Adopted: func(compare.Author) bool { return false }}))
	}
	o.before, o.after = compare.Sides(withoutStatus(live), withoutStatus(ready.desired), ready.desired, last, w.schema, false)
	o.Notes = append(o.Notes, fmt.Sprintf("a new version: the diff is against %s", w.shown.Name))
}

func renamed(body map[string]any, name string) map[string]any {
	return rules.Rename(object.Object{Body: body}, name).Body
}

// shownEntry returns the record entry of the previous version.
func shownEntry(in Input, ref object.Ref) state.Entry {
	if in.Record == nil {
		return state.Entry{}
	}
	entry, _ := in.Record.Find(ref)
	return entry
}
