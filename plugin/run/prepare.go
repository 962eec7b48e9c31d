package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Prepared has everything that a run needs to plan: the built manifests, their records, and the
// cluster.
type Prepared struct {
	host   *Host
	loaded *Loaded
	client *cluster.Client
	store  *state.Store
	lookup *Lookup
	// results has the built manifests, and records their records.
	results []build.Result
	records map[string]*state.Record
	rules   *rules.Config
	hasher  mask.Hasher
	inputs  []planner.Input
	// ownRules are the rules without the built-in ones.
	ownRules rules.Config
	// saved are the releases of a saved plan.
	saved []saved.Release
	// recordOnly has the manifests that are planned only from their records, without files.
	recordOnly []string
	// failed has the manifests with objects that aren't known, so nothing is deleted.
	failed []string
	// emptyFiles are files without content. They may have had objects, so nothing is
	// deleted.
	emptyFiles []string
	// helmReleases has the releases of the run that Helm has installed and still lists.
	helmReleases map[helm.Key]int
	// claimOwners maps the claims that a destroy deletes to their StatefulSets.
	claimOwners map[object.Ref]object.Ref
	// recordedIn are the default namespaces of the records, by manifest, if -n gives another one.
	recordedIn map[string]string
	// fingerprint allows the plan to skip objects that are unchanged according to their record or the
	// local cache. It may be nil.
	fingerprint func() (string, error)
	// hashKey is nil unless the key is read ahead.
	hashKey func() ([]byte, error)
	// removed are the manifests that were removed from the file. searchErr says why more may be missing.
	removed     []removedManifest
	hasSearched bool
	searchErr   error
}

// prepare loads and builds the manifests of a source for the cluster, and reads their records. It
// writes nothing. requests limits the number of concurrent requests, see Host.Connect. planned are
// the releases of a saved plan.
func (h *Host) prepare(ctx context.Context, s Source, requests int, planned []saved.Release, willPlan bool) (*Prepared, error) {
	if h.started.IsZero() {
		h.started = h.Clock.Now()
	}
	l, err := h.Load(s)
	if err != nil {
		return nil, err
	}
	p, err := h.newPrepared(ctx, l, requests)
	if err != nil {
		return nil, err
	}
	p.saved = planned
	if err := p.readRecords(ctx); err != nil {
		return nil, err
	}
	// These requests run during the build. The key follows the records, since another run creates it first.
	p.hashKey = readAhead(func() ([]byte, error) { return p.store.HashKey(ctx, false) })
	if willPlan && l.recorded {
		p.fingerprint = readAhead(func() (string, error) { return planner.ClusterFingerprint(ctx, p.client) })
	}
	if err := p.build(ctx); err != nil {
		return nil, err
	}
	continues, err := p.continueRecords(ctx, p.results)
	if err != nil {
		return nil, err
	}
	if p.useRenamedRecords(ctx) || continues {
		if err := h.withoutNotices(func() error { return p.build(ctx) }); err != nil {
			return nil, err
		}
	}
	var more rules.Config
	if p.records, more = p.releases().KeepInstallOnly(); len(more.RebaseRules) > 0 {
		p.rules, p.ownRules = new(p.rules.With(more)), p.ownRules.With(more)
	}
	if err := p.makeInputs(ctx); err != nil {
		return nil, err
	}
	if err := p.releases().AddHookSamples(ctx); err != nil {
		return nil, err
	}
	return p, nil
}

// newPrepared connects to the cluster. The result has the built-in rules, and no records yet.
func (h *Host) newPrepared(ctx context.Context, l *Loaded, requests int) (*Prepared, error) {
	k, err := h.NewLookup(ctx, l, requests)
	if err != nil {
		return nil, err
	}
	defaults, err := rules.Defaults()
	return &Prepared{host: h, loaded: l, lookup: k, client: k.Client, store: k.Store, rules: &defaults, records: map[string]*state.Record{}}, err
}

// placeRecords decides where the new records of a run that writes are stored.
func (p *Prepared) placeRecords(ctx context.Context) (err error) {
	for i := range p.inputs {
		if in := &p.inputs[i]; in.Record != nil && !in.Unselected && err == nil {
			in.Record, err = p.lookup.Place(ctx, in.Record)
			p.records[in.Manifest] = in.Record
		}
	}
	return err
}

// readAhead starts a request, and returns a function that waits for its answer.
func readAhead[T any](read func() (T, error)) func() (T, error) {
	once := sync.OnceValues(read)
	go once() //nolint:errcheck // the next call returns it
	return once
}

// releases returns the releases of the run's charts.
func (p *Prepared) releases() releases.Set {
	return releases.Set{
		Client: p.client, Results: p.results, Records: p.records, Selected: p.loaded.Selected, RecordOnly: p.recordOnly,
		Saved: p.saved, Listed: p.helmReleases, HashKey: p.hasher.Key, Log: p.host,
	}
}

// readRecords reads the record of each manifest once.
func (p *Prepared) readRecords(ctx context.Context) error {
	if !p.loaded.recorded {
		return nil
	}
	var names []string
	for _, m := range p.loaded.Manifests {
		names = append(names, m.Name)
	}
	p.lookup.Reader.ReadAhead(ctx, names, p.loaded.source.Environment)
	for _, m := range p.loaded.Manifests {
		if p.records[m.Name] != nil {
			continue
		}
		rec, err := p.lookup.Find(ctx, m.Name)
		if isRefused(ctx, err) && !p.loaded.Selected[m.Name] { // the run doesn't write it
			rec, err = p.lookup.Reader.FindExactly(ctx, m.Name, "")
		}
		if err != nil {
			return err
		}
		if err := p.loaded.checkProject(rec); err != nil {
			return err
		}
		for _, n := range relevantNotes(rec) {
			p.host.Note("manifest %s: %s", m.Name, n)
		}
		p.warnAboutDamage(rec)
		p.lookup.SuggestMigration(rec)
		p.records[m.Name] = rec
	}
	return nil
}

func (p *Prepared) warnAboutDamage(rec *state.Record) {
	for _, d := range rec.Damaged {
		p.host.Warn("record of manifest %s: %s; nothing is deleted until this is fixed", rec.Manifest, d)
	}
}

// relevantNotes returns the notes about unreadable parts of a record. They are irrelevant until
// something was applied, since a failed first run leaves a record without bodies.
func relevantNotes(rec *state.Record) []string {
	if !slices.ContainsFunc(rec.Entries, func(e state.Entry) bool { return e.ContentHash != "" }) {
		return nil
	}
	return rec.Notes
}

// build builds all manifests. Objects without a namespace stay in the recorded default namespace.
// If the kubeconfig has another one now, they must not be created twice.
func (p *Prepared) build(ctx context.Context) error {
	current, explicit := p.client.Namespace()
	namespaces := p.defaultNamespaces()
	if explicit {
		p.recordedIn, namespaces = namespaces, nil
	}
	built, err := p.host.Build(ctx, p.loaded, BuildOptions{Client: p.client, namespaces: namespaces, history: p.releases().History})
	if err != nil {
		return err
	}
	p.results, p.rules, p.failed, p.emptyFiles = built.Results, &built.Rules, built.failed, built.emptyFiles
	p.ownRules = built.ownRules
	p.helmReleases = p.releases().FindListed(ctx)
	go built.Rules.Digest() // the planner needs it later
	kinds := &scopes{ctx: ctx, client: p.client}
	for i := range p.results {
		r := &p.results[i]
		p.warnAboutMove(r, current, kinds)
		recorded := namespaces[r.Manifest]
		if recorded == "" || r.DefaultNamespace != "" {
			continue
		}
		if recorded != current && needsDefaultNamespace(r, kinds) {
			p.host.Warn("manifest %s: objects without a namespace stay in their recorded namespace %q, although the context's namespace is %q (use -n to choose a namespace)",
				r.Manifest, recorded, current)
		}
		r.DefaultNamespace = recorded
	}
	return p.setNamespaces(ctx, kinds)
}

// defaultNamespaces returns the recorded default namespaces by manifest.
func (p *Prepared) defaultNamespaces() map[string]string {
	out := map[string]string{}
	for name, rec := range p.records {
		out[name] = rec.DefaultNamespace
	}
	return out
}

// setNamespaces sets the namespaces of the objects.
func (p *Prepared) setNamespaces(ctx context.Context, kinds *scopes) error {
	namespace, _ := p.client.Namespace()
	results, err := build.Finish(ctx, p.results, kinds, namespace)
	if kinds.failed != nil { // one error for the connection, not one for each object
		return fmt.Errorf("discover the kinds that %s serves: %w", p.client.Context().Server, kinds.failed)
	}
	if err != nil {
		return err
	}
	if p.results, err = p.withoutExisting(ctx, results); err != nil {
		return err
	}
	return refuseReserved(p.results)
}

// makeInputs sets the inputs of the planner.
func (p *Prepared) makeInputs(ctx context.Context) error {
	p.warnAboutRules()
	if err := p.readHashKey(ctx); err != nil {
		p.host.Note("Secrets are compared without their record: %v", err)
	}
	for _, r := range p.results {
		for _, w := range r.Warnings {
			p.host.Warn("%s", w)
		}
		p.inputs = append(p.inputs, planner.Input{
			Manifest: r.Manifest, Objects: r.Objects, Record: p.records[r.Manifest],
			DefaultNamespace: r.DefaultNamespace, Unselected: !p.loaded.Selected[r.Manifest],
			Authoritative: r.AlwaysSync, Project: p.loaded.project(), Refused: duplicateObjects(r), Hooks: p.releases().HookRefs(r),
			Releases: p.releases().Keys(r),
		})
	}
	p.dropUndeclared(ctx)
	return p.nameVersions(ctx)
}

// dropUndeclared implements --validate=warn and --validate=ignore.
func (p *Prepared) dropUndeclared(ctx context.Context) {
	level := p.loaded.source.Validate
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
			p.host.Warn("%s", text)
		}
	}
}

// readHashKey reads the key for hashes of Secrets. An error only matters if the run has hashed
// values. A cluster without a key isn't an error.
func (p *Prepared) readHashKey(ctx context.Context) error {
	read := p.hashKey
	if read == nil {
		read = func() ([]byte, error) { return p.store.HashKey(ctx, false) }
	}
	key, err := read()
	p.hasher = mask.Hasher{Key: key, Hide: rules.HiddenBy(p.rules), Secrets: build.SecretsOf(p.results)}
	if errors.Is(err, state.ErrNoHashKey) || !p.hasHashedValues() {
		return nil
	}
	return err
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
		if slices.ContainsFunc(r.Objects, func(o object.Object) bool {
			ref := o.Ref()
			return ref.Group == "" && ref.Kind == "Secret" || len(p.hasher.Hidden(o.Body)) > 0
		}) {
			return true
		}
	}
	return false
}

// nameVersions renames versioned objects to their current version, in the inputs and in the
// results.
func (p *Prepared) nameVersions(ctx context.Context) error {
	policy := planner.ManifestPolicy()
	policy.Rules = p.rules
	versions := planner.Planner{Cluster: p.client, Policy: policy, Hasher: p.hasher}
	for i := range p.inputs {
		in, err := versions.WithRenewals(ctx, p.inputs[i], p.host.started)
		if err == nil {
			in, err = versions.WithVersions(ctx, in)
		}
		if err != nil {
			return err
		}
		p.inputs[i], p.results[i].Objects = in, in.Objects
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
		p.host.Warn("%s", text)
	}
}
