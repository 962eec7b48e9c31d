package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// Prepared has everything that a run needs to plan: the built manifests, their records, and the
// cluster.
type Prepared struct {
	loader  *input.Loader
	loaded  *input.Loaded
	client  *cluster.Client
	store   *state.Store
	lookup  *records.Lookup
	targets targets
	// built has the facts of results that targets depend on.
	built map[string]*target.Built
	// results has the built manifests, and records their records.
	results  []build.Result
	records  map[string]*state.Record
	rules    *rules.Config
	hasher   mask.Hasher
	inputs   []planner.Input
	settings *plan.SettingsSchemas
	// ownRules are the rules without the built-in ones.
	ownRules rules.Config
	// saved are the releases of a saved plan.
	saved  []saved.Release
	images deployedImages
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
	// fingerprint allows the plan to skip objects that are unchanged according to their record or the
	// local cache. It may be nil.
	fingerprint func() (string, error)
	// hashKey is nil unless the key is read ahead.
	hashKey func() ([]byte, error)
	// takeovers are the releases that the run takes over from Helm.
	takeovers []releases.Takeover
	// liveSecrets are masked in the plan. Unlike those of hasher, they don't change what a record stores.
	liveSecrets *mask.Secrets
	// dropsSecrets is set by --secret-history=false.
	dropsSecrets bool
	// restoration is set for the command rollback, and unrecorded for destroy.
	restoration *rollback.Restoration
	unrecorded  []*state.Record
	// remarks become warnings and notes of the plan.
	remarks plan.Remarks
	// removed are the manifests that were removed from the file. searchErr says why more may be missing.
	removed     []removedManifest
	hasSearched bool
	searchErr   error
}

// prepare loads and builds the manifests of a source for the cluster, and reads their records. It
// writes nothing. started is the time for renewals.
func prepare(
	ctx context.Context, loader *input.Loader, o Options, started time.Time, willPlan bool,
) (*Prepared, error) {
	l, err := loader.Load(o.Source)
	if err != nil {
		return nil, err
	}
	p, err := newPrepared(ctx, loader, l, o)
	if err != nil {
		return nil, err
	}
	p.saved = o.Saved.releases()
	if o.Saved != nil {
		p.images = deployedImages{list: o.Saved.File.Images, isSaved: true}
	}
	// These requests overlap with those for the records, and with the build.
	p.readHashKeyAhead(ctx)
	if willPlan {
		p.client.ReadSchemasAhead(ctx)
	}
	if willPlan && l.IsRecorded {
		p.fingerprint = cluster.ReadAhead(func() (string, error) { return planner.ClusterFingerprint(ctx, p.client) })
	}
	if err := buildForTargets(ctx, p, o); err != nil {
		return nil, err
	}
	if err := p.checkRecords(); err != nil {
		return nil, err
	}
	if err := checkImages(p, p.results); err != nil {
		return nil, err
	}
	var more rules.Config
	p.records, more = p.releases().KeepInstallOnly()
	if len(more.RebaseRules) > 0 {
		p.rules = new(p.rules.With(more))
		p.ownRules = p.ownRules.With(more)
	}
	if err := p.makeInputs(ctx, started); err != nil {
		return nil, err
	}
	if willPlan {
		p.readUndoneAhead(ctx)
	}
	if err := p.releases().AddHookSamples(ctx); err != nil {
		return nil, err
	}
	return p, nil
}

// newPrepared connects to the cluster. The result has the built-in rules, and no records yet.
func newPrepared(ctx context.Context, loader *input.Loader, l *input.Loaded, o Options) (*Prepared, error) {
	k, err := records.NewLookup(ctx, loader, l, o.Requests)
	if err != nil {
		return nil, err
	}
	k.Store.Wait = o.LockTimeout
	defaults, err := rules.Defaults()
	return &Prepared{
		loader:   loader,
		loaded:   l,
		lookup:   k,
		client:   k.Client,
		store:    k.Store,
		settings: &plan.SettingsSchemas{Cluster: k.Client},
		rules:    &defaults,
		records:  map[string]*state.Record{},
		targets:  targets{},
		built:    map[string]*target.Built{},

		dropsSecrets: dropsSecrets(o.SecretHistory, l.File.Tazuna.Spec.SecretHistory),
	}, err
}

// placeRecords decides where the new records of a run that writes are stored.
func (p *Prepared) placeRecords(ctx context.Context) (err error) {
	for i := range p.inputs {
		in := &p.inputs[i]
		if in.Record != nil && !in.Unselected && err == nil {
			in.Record, err = p.lookup.Place(ctx, in.Record)
			p.records[in.Manifest] = in.Record
		}
	}
	return err
}

// releases returns the releases of the run's charts.
func (p *Prepared) releases() releases.Set {
	return releases.Set{
		Client:     p.client,
		Results:    p.results,
		Records:    p.records,
		Selected:   p.loaded.Selected,
		RecordOnly: p.recordOnly,
		Saved:      p.saved,
		Listed:     p.helmReleases,
		HashKey:    p.hasher.Key,
		Remarks:    &p.remarks,
		Hide:       p.hideLiveSecrets,
	}
}

func (p *Prepared) hideLiveSecrets(secrets *mask.Secrets) {
	p.liveSecrets = p.liveSecrets.With(secrets)
	if p.loader.Hide != nil {
		p.loader.Hide(secrets)
	}
}

// checkRecords refuses the records of another project, and notes what the user should know about the others.
func (p *Prepared) checkRecords() error {
	current, _ := p.client.Namespace()
	for _, name := range slices.Sorted(maps.Keys(p.records)) {
		rec := p.records[name]
		if err := p.loaded.CheckProject(rec); err != nil {
			return err
		}
		for _, n := range relevantNotes(rec) {
			p.remarks.AddNote("manifest %s: %s", name, n)
		}
		p.warnAboutDamage(rec)
		p.lookup.SuggestMigration(rec)
		if p.loaded.Selected[name] && p.built[name] != nil && p.built[name].FollowsNamespace {
			announceNamespace(&p.remarks, p.targets[name], rec, current)
		}
	}
	return nil
}

func (p *Prepared) warnAboutDamage(rec *state.Record) {
	for _, d := range rec.Damaged {
		p.remarks.AddWarning("record of manifest %s: %s; nothing is deleted until this is fixed", rec.Manifest, d)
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

// build builds all manifests for their targets.
func (p *Prepared) build(ctx context.Context) error {
	deployed, err := findImages(ctx, p)
	if err != nil {
		return err
	}
	options := input.BuildOptions{
		Client:     p.client,
		Namespaces: p.targets.listNamespaces(),
		History:    p.releases().History,
		Images:     deployed,
	}
	built, err := p.loader.Build(ctx, p.loaded, options)
	if err != nil {
		return err
	}
	p.results = built.Results
	p.rules = &built.Rules
	p.ownRules = built.OwnRules
	p.failed = built.Failed
	p.emptyFiles = built.EmptyFiles
	p.helmReleases, err = p.releases().FindListed(ctx)
	if err != nil {
		return err
	}
	go built.Rules.Digest() // the planner needs it later
	kinds := &scopes{ctx: ctx, client: p.client}
	defined := build.WithDefinitions(p.results, kinds)
	for i, r := range p.results {
		namespace := p.targets[r.Manifest].Namespace
		p.built[r.Manifest] = describeBuilt(r, namespace, defined)
		p.results[i].DefaultNamespace = cmp.Or(r.DefaultNamespace, namespace)
	}
	results, err := build.Finish(ctx, p.results, kinds, "")
	if kinds.err != nil { // one error for the connection, not one for each object
		return fmt.Errorf("discover the kinds that %s serves: %w", p.client.Context().Server, kinds.err)
	}
	if err != nil {
		return err
	}
	p.results, err = withoutExisting(ctx, p.client, results, p.records)
	if err != nil {
		return err
	}
	return refuseReserved(p.store.Home, p.results)
}
