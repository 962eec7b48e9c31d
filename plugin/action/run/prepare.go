package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// builtFiles is the manifestSet of diff and apply, with the facts of the build that has rendered its objects.
type builtFiles struct {
	conn *connection
	set  *manifestSet
	// results has the built manifests. built has the facts about them that targets depend on.
	results []builder.Result
	built   map[string]*targeting.Built
	// standIns has the recorded objects of the manifests that aren't built whole.
	standIns map[string][]object.Object
	// ownRules are the rules without the built-in ones.
	ownRules rules.Config
	// recorded is nil unless the record replaces the files.
	recorded *recordedInput
	// saved may be nil.
	saved    *SavedPlan
	images   deployedImages
	kept     keptValues
	upgrades releases.Upgrades
	// changesNamespace is set by --change-namespace.
	changesNamespace bool
	// buildsAll is that of buildOptions.
	buildsAll bool
	// isOwnRun is set if the user who plans also writes, and the plan needn't match a saved one.
	isOwnRun bool
	// preview is empty unless the files are those of a preview.
	preview planner.PreviewBounds
	// failed has the manifests with objects that aren't known, so nothing is deleted.
	failed []string
	// emptyFiles are files without content. They may have had objects, so nothing is deleted.
	emptyFiles []string
	// helmReleases has the releases of the run that Helm has installed and still lists.
	helmReleases   map[helm.Key]int
	helmNamespaces storage.Namespaces
	// fingerprint allows the plan to skip objects that are unchanged according to their record or the
	// local cache. It may be nil.
	fingerprint func() (string, error)
	// removed are the manifests that were removed from the file. searchErr says why more may be missing.
	removed     []removedManifest
	hasSearched bool
	searchErr   error
}

type buildOptions struct {
	// started is the time for renewals.
	started time.Time
	// saved has the images and the releases to build with. It may be nil.
	saved *SavedPlan
	// willPlan starts the requests that a plan needs.
	willPlan bool
	// buildsAll is set if an earlier plan has lacked the unselected manifests.
	buildsAll bool
	// hasPlanned is set for the second round of buildAndPlan. The first one has found upgrades and helmNamespaces.
	hasPlanned     bool
	upgrades       []releases.ID
	helmNamespaces storage.Namespaces
}

// openFiles loads the manifests of a source, and starts the first requests. It writes nothing.
func openFiles(ctx context.Context, loader *input.Loader, o Options, b buildOptions) (*builtFiles, error) {
	o.Source.MayUseRecord = b.willPlan
	loaded, err := loader.Load(o.Source)
	if err != nil {
		return nil, err
	}
	set, err := openManifestSet(ctx, loader, loaded, o)
	if err != nil {
		return nil, err
	}
	f := &builtFiles{
		conn:             set.conn,
		set:              set,
		built:            map[string]*targeting.Built{},
		saved:            b.saved,
		helmNamespaces:   b.helmNamespaces,
		upgrades:         releases.Upgrades{All: o.Plan.WriteUnchanged, Releases: b.upgrades},
		changesNamespace: o.Plan.ChangeNamespace,
		buildsAll:        b.buildsAll,
	}

	// These requests overlap with those for the records, and with the build.
	f.conn.readHashKeyAhead(ctx)
	if loaded.Source.ImagesFrom != "" && b.saved == nil {
		f.conn.readImageSourceAhead(ctx)
	}
	if b.willPlan {
		f.conn.client.ReadSchemasAhead(ctx)
	}

	if b.willPlan && loaded.IsRecorded {
		f.fingerprint = cluster.ReadAhead(func() (string, error) { return planner.ClusterFingerprint(ctx, f.conn.client) })
	}
	return f, nil
}

// prepareForPlan checks the last build against the records, and makes the inputs of the planner.
func (f *builtFiles) prepareForPlan(ctx context.Context, b buildOptions) error {
	if err := f.checkRecords(ctx); err != nil {
		return err
	}
	if err := f.images.check(f.conn.loaded, f.results, &f.set.remarks); err != nil {
		return err
	}
	if err := f.releases().TakeBackSecrets(ctx); err != nil {
		return err
	}
	f.keepInstallOnly()
	go f.set.rules.Digest() // the planner needs it before its first request
	if err := f.makeInputs(ctx, b.started); err != nil {
		return err
	}
	f.set.remarks.Add(f.describeKeptValues()...)
	f.set.setOwnLabels()
	if b.willPlan {
		f.readUndoneAhead(ctx)
	}
	return f.releases().AddHookSamples(ctx)
}

// keepInstallOnly keeps the objects and the fields that charts only render for an installation.
func (f *builtFiles) keepInstallOnly() {
	kept, more := f.releases().KeepInstallOnly()
	f.set.records = kept
	if len(more.RebaseRules) > 0 {
		f.set.rules = new(f.set.rules.With(more))
		f.ownRules = f.ownRules.With(more)
	}
}

// releases returns the releases of the run's charts.
func (f *builtFiles) releases() releases.Set {
	charts := f.set.newReleases(f.results)
	charts.Saved = f.saved.releases()
	charts.Upgrades = f.upgrades
	charts.StorageNamespaces = f.helmNamespaces
	charts.Listed = f.helmReleases
	return charts
}

// findImages returns the images that the build adds to those of --image, by manifest.
func (f *builtFiles) findImages(ctx context.Context) (map[string]override.Images, error) {
	if f.saved != nil {
		f.images = deployedImages{list: f.saved.File.Images}
		return f.images.parse()
	}
	if f.images.isComplete {
		return f.images.parse()
	}
	if f.conn.loaded.UsesDeployedImages() && !f.conn.loaded.IsRecorded {
		return nil, errors.New("--keep-images and --images-from need a record: name the manifest")
	}
	deployed, err := readDeployedImages(ctx, f.set)
	if err != nil {
		return nil, err
	}
	f.images = deployed
	return deployed.parse()
}

// placeRecords decides where the new records of a run that writes are stored.
func (set *manifestSet) placeRecords(ctx context.Context) (err error) {
	for i := range set.manifests {
		in := &set.manifests[i]
		if in.Record != nil && !in.Unselected && err == nil {
			in.Record, err = set.conn.lookup.Place(ctx, in.Record)
			set.records[in.Manifest] = in.Record
		}
	}
	return err
}

// checkRecords refuses the records of another project, and notes what the user should know about the others.
func (f *builtFiles) checkRecords(ctx context.Context) error {
	current, _ := f.conn.client.Namespace()
	for _, name := range slices.Sorted(maps.Keys(f.set.records)) {
		rec := f.set.records[name]
		if err := f.conn.lookup.CheckProject(ctx, rec, f.listObjects(name)...); err != nil {
			return err
		}
		for _, n := range relevantNotes(rec) {
			f.set.remarks.Add(plan.Note(plan.TypeRecord, "manifest %s: %s", name, n).In(name))
		}
		f.set.warnAboutDamage(rec)
		f.conn.lookup.SuggestMigration(ctx, rec)
		if f.conn.loaded.Selected[name] && f.built[name] != nil && f.built[name].FollowsNamespace {
			f.set.remarks.Add(preflight.AnnounceNamespace(f.conn.targets[name], rec, current)...)
		}
	}
	return nil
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
func (f *builtFiles) build(ctx context.Context) error {
	deployed, err := f.findImages(ctx)
	if err != nil {
		return err
	}
	values, err := f.findValues(ctx)
	if err != nil {
		return err
	}
	options := input.BuildOptions{
		Client:     f.conn.client,
		Namespaces: f.conn.targets.listNamespaces(),
		History:    f.releases().History,
		Images:     deployed,
		Values:     values,
		Deployed:   f.listDeployedKeys(),

		NeedsUnselected: f.needsUnselected,
	}
	built, err := f.conn.loader.Build(ctx, f.conn.loaded, options)
	if err != nil {
		return f.explainFailedBuild(err)
	}
	f.results = built.Results
	f.set.rules = &built.Rules
	f.ownRules = built.OwnRules
	f.failed = built.Failed
	f.emptyFiles = built.EmptyFiles
	f.helmReleases, err = f.releases().FindListed(ctx)
	if err != nil {
		return err
	}
	go built.Rules.Digest() // the planner needs it later
	kinds := &scopes{ctx: ctx, client: f.conn.client}
	defined := builder.WithDefinitions(f.results, kinds)
	for i, r := range f.results {
		namespace := f.conn.targets[r.Manifest].Namespace
		if !r.IsIncomplete {
			f.built[r.Manifest] = describeBuilt(r, namespace, defined)
		}
		f.results[i].DefaultNamespace = cmp.Or(r.DefaultNamespace, namespace)
	}
	results, err := builder.Finish(ctx, f.results, kinds, "")
	if kinds.err != nil { // one error for the connection, not one for each object
		return fmt.Errorf("discover the kinds that %s serves: %w", f.conn.client.Context().Server, kinds.err)
	}
	if err != nil {
		return err
	}
	f.results, err = withoutExisting(ctx, f.conn.client, results, f.set.records)
	if err != nil {
		return err
	}
	return preflight.RefuseReserved(f.conn.store.RecordNamespace, f.results)
}

// listObjects returns the built objects of a manifest.
func (f *builtFiles) listObjects(manifest string) []object.Object {
	i := slices.IndexFunc(f.results, func(r builder.Result) bool { return r.Manifest == manifest })
	if i < 0 {
		return nil
	}
	return f.results[i].Objects
}

// listTexts returns the texts that the selected manifests have for the user.
func (f *builtFiles) listTexts() (all []ManifestText) {
	for _, r := range f.results {
		if r.Text != "" && f.conn.loaded.Selected[r.Manifest] {
			all = append(all, ManifestText{r.Manifest, r.Text})
		}
	}
	return all
}
