package run

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// makeInputs sets the inputs of the planner.
func (p *Prepared) makeInputs(ctx context.Context, started time.Time) error {
	p.warnAboutRules()
	if err := p.readHashKey(ctx); err != nil {
		p.remarks.AddNote("Secrets are compared without their record: %v", err)
	}
	for _, r := range p.results {
		for _, w := range r.Warnings {
			p.remarks.AddWarning("%s", w)
		}
		declared, _ := p.loaded.File.FindManifest(r.Manifest)
		p.addInput(planner.Input{
			Manifest:         r.Manifest,
			Objects:          r.Objects,
			Record:           p.records[r.Manifest],
			DefaultNamespace: r.DefaultNamespace,
			Unselected:       !p.loaded.Selected[r.Manifest],
			Authoritative:    r.AlwaysSync,
			Project:          p.loaded.Project(),
			Refused:          duplicateObjects(r),
			Hooks:            p.releases().HookRefs(r),
			Releases:         p.releases().Keys(r),
			WaitTimeout:      declared.Timeout,
		})
	}
	p.dropUndeclared(ctx)
	return p.nameVersions(ctx, started)
}

// dropUndeclared implements --validate=warn and --validate=ignore.
func (p *Prepared) dropUndeclared(ctx context.Context) {
	level := p.loaded.Source.Validate
	if level != "warn" && level != "ignore" {
		return
	}
	var all []*object.Object
	for _, r := range p.results {
		for i := range r.Objects {
			all = append(all, &r.Objects[i])
		}
		for _, release := range r.Releases {
			for i := range release.Hooks {
				all = append(all, &release.Hooks[i].Object)
			}
		}
	}
	for _, text := range planner.DropUndeclared(ctx, p.client, p.inputs, all) {
		if level == "warn" {
			p.remarks.AddWarning("%s", text)
		}
	}
}

func (p *Prepared) readHashKeyAhead(ctx context.Context) {
	store := p.store
	p.hashKey = cluster.ReadAhead(func() ([]byte, error) { return store.HashKey(ctx, false) })
}

// awaitHashKey returns the key for the records that were read. A key never changes. But another run may have
// created it after the early request, and then written a record with it.
func (p *Prepared) awaitHashKey(ctx context.Context) ([]byte, error) {
	if p.hashKey == nil {
		return p.store.HashKey(ctx, false)
	}
	key, err := p.hashKey()
	lacksNeededKey := errors.Is(err, state.ErrNoHashKey) &&
		slices.ContainsFunc(slices.Collect(maps.Values(p.records)), hasKeyedHashes)
	if lacksNeededKey {
		return p.store.HashKey(ctx, false)
	}
	return key, err
}

func hasKeyedHashes(rec *state.Record) bool {
	hasHooks := slices.ContainsFunc(rec.Renderings, func(r state.Rendering) bool {
		return r.Hooks != nil && len(r.Hooks.Hashes) > 0
	})
	return hasHooks || slices.ContainsFunc(rec.Entries, inventory.HasHashedValues)
}

// readHashKey reads the key for hashes of Secrets. An error only matters if the run has hashed
// values. A cluster without a key isn't an error.
func (p *Prepared) readHashKey(ctx context.Context) error {
	key, err := p.awaitHashKey(ctx)
	p.hasher = state.NewHasher(key, err)
	p.hasher.Hide = p.findHiddenPlaces(ctx)
	p.hasher.Secrets = build.SecretsOf(p.results)
	if errors.Is(err, state.ErrNoHashKey) || !p.hasHashedValues() {
		return nil
	}
	return err
}

// findHiddenPlaces returns mask.Hasher.Hide: the rules of the files, and the secret settings of Applications. Without
// a schema, the places that the record hides stay hidden.
func (p *Prepared) findHiddenPlaces(ctx context.Context) func(map[string]any) []mask.Rule {
	settings := map[object.Ref][]mask.Rule{}
	config := p.rules
	for _, r := range p.results {
		for _, o := range r.Objects {
			if !kinds.IsApplication(o.Ref()) {
				continue
			}
			hidden, isKnown := p.settings.FindSecrets(ctx, o.Body)
			e, isRecorded := cmp.Or(p.records[r.Manifest], &state.Record{}).Find(o.Ref())
			if isRecorded && !isKnown {
				hidden = append(hidden, mask.HidePaths(o.Ref(), e.Hidden)...)
			}
			settings[o.Ref()] = hidden
		}
	}
	return func(body map[string]any) []mask.Rule {
		return append(rules.MaskRulesFor(config, body), settings[object.RefOf(body)]...)
	}
}

// hasHashedValues reports whether any built or recorded object has values that a record stores as
// hashes.
func (p *Prepared) hasHashedValues() bool {
	for _, rec := range p.records {
		if slices.ContainsFunc(rec.Entries, inventory.HasHashedValues) {
			return true
		}
	}
	for _, r := range p.results {
		hasSecretValues := func(o object.Object) bool {
			ref := o.Ref()
			return ref.GroupKind() == kinds.Secret || len(p.hasher.Hidden(o.Body)) > 0
		}
		if slices.ContainsFunc(r.Objects, hasSecretValues) {
			return true
		}
	}
	return false
}

// nameVersions renames versioned objects to their current version, in the inputs and in the
// results.
func (p *Prepared) nameVersions(ctx context.Context, started time.Time) error {
	policy := planner.ManifestPolicy()
	policy.Rules = p.rules
	versions := planner.Planner{Cluster: p.client, Policy: policy, Hasher: p.hasher}
	for i := range p.inputs {
		in, err := versions.WithRenewals(ctx, p.inputs[i], started)
		if err == nil {
			in, err = versions.WithVersions(ctx, in)
		}
		if err != nil {
			return err
		}
		p.inputs[i] = in
		p.results[i].Objects = in.Objects
	}
	return nil
}

// warnAboutRules warns about rules and annotations that have no effect.
func (p *Prepared) warnAboutRules() {
	var all []object.Object
	for _, r := range p.results {
		all = append(all, r.Objects...)
	}
	for _, text := range rules.Warnings(p.rules, all) {
		p.remarks.AddWarning("%s", text)
	}
}

// addRecorded adds a manifest that is planned only from its record, without files.
func (p *Prepared) addRecorded(rec *state.Record, in planner.Input) {
	in.Manifest = cmp.Or(in.Manifest, rec.Manifest)
	in.Record = rec
	declared, _ := p.loaded.File.FindManifest(in.Manifest) // a removed manifest has no timeout
	in.WaitTimeout = declared.Timeout
	p.records[in.Manifest] = rec
	p.recordOnly = append(p.recordOnly, in.Manifest)
	p.addInput(in)
}

// addInput adds a manifest with the objects that outlive its releases.
func (p *Prepared) addInput(in planner.Input) {
	in.Implicit = findCreatedNamespaces(in.Record)
	p.releases().DescribeOutliving(&in)
	p.inputs = append(p.inputs, in)
}

// findInput returns the input of a manifest, or an empty one.
func (p *Prepared) findInput(manifest string) *planner.Input {
	for i := range p.inputs {
		if p.inputs[i].Manifest == manifest {
			return &p.inputs[i]
		}
	}
	return &planner.Input{}
}
