package planner

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Versions describes how a run handles the earlier versions of a manifest's versioned objects. The
// desired versions are in Input.Objects.
type Versions struct {
	// Kept lists earlier versions that stay unchanged although they aren't in the files.
	Kept []object.Ref
	// previous maps each new version to the version that its diff is based on.
	previous map[object.Ref]object.Ref
	// surplus lists the oldest versions beyond the number to keep. They are deleted last, even
	// without --prune, because the object itself sets that number.
	surplus []object.Ref
}

// Keeps reports whether an object is an earlier version that stays.
func (v Versions) Keeps(ref object.Ref) bool { return slices.Contains(v.Kept, ref) }

// previousVersion is the version before a new versioned object. live is nil if it doesn't exist.
type previousVersion struct {
	ref   object.Ref
	entry state.Entry
	live  *unstructured.Unstructured
}

// WithVersions renames objects with the annotation kapp.k14s.io/versioned to their desired
// versions, and updates the references to them. It reads the existing versions from the record, or
// from the cluster if the record has no version of an object.
func (p Planner) WithVersions(ctx context.Context, in Input) (Input, error) {
	if p.Policy.Rules == nil || !slices.ContainsFunc(in.Objects, rules.IsVersioned) {
		return in, nil
	}
	existing, err := findExistingVersions(ctx, p.Cluster, in)
	if err != nil {
		return in, err
	}
	same := func(desired object.Object, existing object.Ref) (bool, error) {
		return isSameVersion(ctx, &p, in, desired, existing)
	}
	out, err := rules.PlanVersions(in.Objects, existing, p.Policy.Rules.TemplateRules, same)
	if err != nil {
		return in, err
	}
	if err := checkUniqueNames(out.Objects); err != nil {
		return in, err
	}
	in.Objects = out.Objects
	in.Versions = Versions{Kept: out.Kept, previous: out.Shown, surplus: out.Surplus}
	return in, nil
}

// checkUniqueNames fails if the name of a version collides with another object in the files.
func checkUniqueNames(objects []object.Object) error {
	from := map[object.Ref]object.Object{}
	for _, o := range objects {
		if first, twice := from[o.Ref()]; twice {
			return fmt.Errorf("%s: %s is also the name of a version of the object in %s",
				o.Origin, o.Ref(), first.Origin)
		}
		from[o.Ref()] = o
	}
	return nil
}

// findExistingVersions lists the existing objects that may be a version or its unversioned predecessor.
func findExistingVersions(ctx context.Context, c Reader, in Input) ([]object.Ref, error) {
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
		live, err := listLiveVersions(ctx, c, o)
		if err != nil {
			return nil, err
		}
		out = append(out, live...)
	}
	return out, nil
}

// listLiveVersions lists the live versions with the object's kind and namespace. It returns nil if
// listing is forbidden or unsupported. The plan reports unreadable objects later.
func listLiveVersions(ctx context.Context, c Reader, o object.Object) ([]object.Ref, error) {
	m, err := c.Mapping(ctx, o.Ref().GroupKind(), o.GVK().Version)
	if err != nil {
		return nil, nil //nolint:nilerr // the plan reports kinds that are not served
	}
	list, err := c.List(ctx, m, cluster.ListOptions{Namespace: o.Namespace(), MetadataOnly: true})
	if cluster.IsListRefused(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for versions of %s: %w", o.Ref(), err)
	}
	var out []object.Ref
	for _, u := range list {
		ref := m.NewRef(u)
		if rules.IsVersion(u.Object) || ref == o.Ref() {
			out = append(out, ref)
		}
	}
	return out, nil
}

// isSameVersion reports whether the desired object equals the existing version of the same name. It
// uses the recorded hash, or else the live object. A missing version counts as equal, since it can
// be recreated.
func isSameVersion(ctx context.Context, p *Planner, in Input, want object.Object, ref object.Ref) (bool, error) {
	entry, _ := in.findEntry(ref)
	if entry.ContentHash != "" {
		same, err := p.Hasher.Matches(want.Body, entry.ContentHash)
		if !errors.Is(err, mask.ErrNoHashKey) {
			return same, err
		}
	}
	p.RuleList = ManifestRules()
	s := newSubject(ctx, p, &planContext{}, in, want)
	if s.Err != nil {
		return true, nil // the plan reports the error
	}
	live, err := getOne(ctx, p.Cluster, s.Mapping, ref)
	switch {
	case apierrors.IsForbidden(err) || (err == nil && live == nil):
		return true, nil
	case err != nil:
		return false, err
	}
	setLive(s.Object, live)
	if err := runSteps(ctx, s, []step{prepareDesired, compareWithLive}); err != nil {
		return false, err
	}
	return !slices.ContainsFunc(s.comparison.local.Findings, needsNewVersion), nil
}

// needsNewVersion reports whether a difference requires a new version. Server defaults don't,
// although managedFields assigns them to the object's creator.
func needsNewVersion(f compare.Finding) bool {
	root := f.Path[0].FieldName
	return !f.Guessed || (root != nil && (*root == "data" || *root == "binaryData"))
}

// diffPreviousVersion puts the previous version on the left side of a new version's diff.
func diffPreviousVersion(ctx context.Context, s *subject, desired map[string]any) {
	readSchema(ctx, s, true)
	live := withName(compare.Normalize(s.previous.live.Object), s.Ref.Name)
	last, known := compare.LastApplied(s.previous.live.Object, compare.KappOriginal)
	applied := compare.WithoutIgnoredStatus(s.previous.entry.LastApplied())
	if applied != nil {
		last = reveal(s.planner.Hasher, s.previous.entry, applied, desired, live)
		known = true
	}
	if known {
		last = withName(last, s.Ref.Name)
	}
	s.Differences = judgeWithoutOwners(compare.Bodies(desired, last, live, s.schema, !kinds.IsBuiltIn(s.Ref.Group), []fieldpath.Path{statusPath()}).Findings)
	markLostEdits(s.Differences, findLostEdits(s, s.previous.entry, s.previous.live.Object))
	s.Diff.Before, s.Diff.After = compare.Sides(compare.WithoutStatus(live), compare.WithoutStatus(desired), desired, last, s.schema, false)
	s.Predecessor = &plan.Object{Ref: s.previous.ref}
}

func withName(body map[string]any, name string) map[string]any {
	return rules.Rename(object.Object{Body: body}, name).Body
}
