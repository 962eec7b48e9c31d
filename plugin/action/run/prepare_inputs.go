package run

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// makeInputs sets the inputs of the planner.
func (f *builtFiles) makeInputs(ctx context.Context, started time.Time) error {
	f.standIns = map[string][]object.Object{}
	for _, r := range f.results {
		f.standIns[r.Manifest] = f.listStandIns(r)
	}
	f.warnAboutRules()
	if err := f.readHashKey(ctx); err != nil {
		f.set.remarks.Add(plan.Note(plan.TypeSecret, "Secrets are compared without their record: %v", err))
	}
	for _, r := range f.results {
		if rec := f.set.records[r.Manifest]; rec != nil && rec.Exists {
			r.DemoteFormNotes()
		}
		f.set.remarks.Add(preflight.ListBuildWarnings(r)...)
		f.set.addInput(planner.Input{
			Manifest:         r.Manifest,
			Objects:          r.Objects,
			Record:           f.set.records[r.Manifest],
			DefaultNamespace: r.DefaultNamespace,
			Unselected:       !f.conn.loaded.Selected[r.Manifest],
			Authoritative:    r.AlwaysSync,
			Project:          f.conn.loaded.Project(),
			Kept:             listSkipped(r),
			Refused:          preflight.ListDuplicates(r),
			Hooks:            f.releases().HookRefs(r),
			Releases:         f.releases().Keys(r),
		}, r.Releases)
		releases.KeepOutliving(f.set.findInput(r.Manifest), r.Releases)
	}
	f.dropUndeclared(ctx)
	if err := f.nameVersions(ctx, started); err != nil {
		return err
	}
	for i, r := range f.results {
		in := &f.set.manifests[i]
		in.Objects = append(slices.Clip(in.Objects), f.standIns[r.Manifest]...)
	}
	return nil
}

// listSkipped returns two names for each skipped object, since its kind may be unknown: with a namespace, and without.
func listSkipped(r builder.Result) (refs []object.Ref) {
	for _, o := range r.Skipped {
		ref := o.Ref()
		ref.Namespace = cmp.Or(ref.Namespace, o.DefaultNamespace, r.DefaultNamespace)
		refs = append(refs, ref, object.Ref{Group: ref.Group, Kind: ref.Kind, Name: ref.Name})
	}
	return refs
}

// dropUndeclared implements --validate=warn and --validate=ignore.
func (f *builtFiles) dropUndeclared(ctx context.Context) {
	level := f.conn.loaded.Source.Validate
	if level != "warn" && level != "ignore" {
		return
	}
	var all []*object.Object
	for _, r := range f.results {
		for i := range r.Objects {
			all = append(all, &r.Objects[i])
		}
		for _, release := range r.Releases {
			for i := range release.Hooks {
				all = append(all, &release.Hooks[i].Object)
			}
		}
	}
	dropped := planner.DropUndeclared(ctx, f.conn.client, f.set.manifests, all)
	if level == "warn" {
		f.set.remarks.AddCautions(plan.TypeInput, dropped)
	}
}

// readHashKey reads the key for hashes of Secrets. An error only matters if the run has hashed
// values. A cluster without a key isn't an error.
func (f *builtFiles) readHashKey(ctx context.Context) error {
	key, err := f.set.awaitHashKey(ctx)
	hasher := state.NewHasher(key, err)
	hasher.Secrets = f.findSecrets()
	f.set.hasher = f.addHiddenPlaces(ctx, hasher)
	if errors.Is(err, state.ErrNoHashKey) || !f.hasHashedValues() {
		return nil
	}
	return err
}

// hasHashedValues reports whether any built or recorded object has values that a record stores as
// hashes.
func (f *builtFiles) hasHashedValues() bool {
	for _, rec := range f.set.records {
		if slices.ContainsFunc(rec.Entries, inventory.HasHashedValues) {
			return true
		}
	}
	for _, r := range f.results {
		hasSecretValues := func(o object.Object) bool {
			ref := o.Ref()
			return ref.GroupKind() == kinds.Secret || len(f.set.hasher.Hidden(o.Body)) > 0
		}
		if slices.ContainsFunc(r.Objects, hasSecretValues) {
			return true
		}
	}
	return false
}

// nameVersions renames versioned objects to their current version, in the inputs and in the
// results.
func (f *builtFiles) nameVersions(ctx context.Context, started time.Time) error {
	policy := planner.ManifestPolicy()
	policy.Rules = f.set.rules
	versions := planner.Planner{Cluster: f.conn.client, Policy: policy, Hasher: f.set.hasher}
	for i := range f.set.manifests {
		in, err := versions.WithRenewals(ctx, f.set.manifests[i], started)
		if err == nil {
			in, err = versions.WithVersions(ctx, in)
		}
		if err != nil {
			return err
		}
		f.set.manifests[i] = in
		f.results[i].Objects = in.Objects
	}
	return nil
}

// warnAboutRules warns about rules and annotations that have no effect.
func (f *builtFiles) warnAboutRules() {
	var all []object.Object
	for _, r := range f.results {
		all = append(all, r.Objects...)
	}
	f.set.remarks.AddCautions(plan.TypeInput, rules.Warnings(f.set.rules, all))
	f.set.remarks.Add(noteIgnoredAnnotations(all)...)
}
