package run

import (
	"cmp"
	"context"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// connection is the first stage of a run: the loaded tazuna.yaml, the client, and the record of each manifest. Several
// plans may share it, such as those of an apply and of its rollback.
type connection struct {
	loader   *input.Loader
	loaded   *input.Loaded
	client   *cluster.Client
	store    *state.Store
	lookup   *records.Lookup
	settings *plan.SettingsSchemas
	targets  targets
	// renamed are the records that the run continues under another name.
	renamed []state.Address
	// hashKey is nil unless the key is read ahead.
	hashKey func() ([]byte, error)
	// earlyHistories is nil unless histories are read ahead.
	earlyHistories *state.Store
	// imageSource is nil until --images-from is read.
	imageSource *imageSource
	// undo is Options.Undo.
	undo Choices
	// dropsSecrets is set by --secret-history=false.
	dropsSecrets bool
	// labels are those of the files. hasLabels is false if the run has built none.
	labels    state.Labels
	hasLabels bool
}

// manifestSet is the second stage of a run. It adds what one plan compares: the records, the desired objects and their
// rules.
type manifestSet struct {
	conn      *connection
	records   map[string]*state.Record
	manifests []planner.Input
	rules     *rules.Config
	hasher    mask.Hasher
	// liveSecrets are guessed from Helm's releases. They are only masked in the output.
	liveSecrets *mask.Secrets
	// helmOnlySecrets are those of liveSecrets that neither the files nor the records have in plain text.
	helmOnlySecrets *mask.Secrets
	// remarks become warnings and notes of the plan.
	remarks plan.Findings
}

// openManifestSet connects to the cluster. The result has the built-in rules, and no records yet.
func openManifestSet(ctx context.Context, loader *input.Loader, loaded *input.Loaded, o Options) (*manifestSet, error) {
	lookup, err := records.NewLookup(ctx, loader, loaded, o.Requests)
	if err != nil {
		return nil, err
	}
	lookup.Store.Wait = o.LockTimeout
	defaults, err := rules.Defaults()
	if err != nil {
		return nil, err
	}
	keepsSecrets := cmp.Or(o.SecretHistory, loaded.File.Tazuna.Spec.SecretHistory, new(true))
	conn := &connection{
		loader:       loader,
		loaded:       loaded,
		undo:         o.Undo,
		client:       lookup.Client,
		store:        lookup.Store,
		lookup:       lookup,
		settings:     &plan.SettingsSchemas{Cluster: lookup.Client},
		targets:      targets{},
		dropsSecrets: !*keepsSecrets,
	}
	return conn.newPlanInput(&defaults), nil
}

// readRecordsAhead starts the requests of a run without files, which needs the histories too.
func (conn *connection) readRecordsAhead(ctx context.Context, names []string) {
	environment := conn.loaded.Source.Environment
	conn.lookup.Reader.ListAhead(ctx)
	if environment == "" { // otherwise only the records tell the names of the histories
		conn.earlyHistories = conn.store.WithEarlyHistories(ctx, names)
	}
	conn.lookup.Reader.ReadAhead(ctx, names, environment)
	conn.followTypedNamespace(ctx, targeting.Undo, names)
}

// followTypedNamespace is records.Lookup.FollowToWrite. It drops the reads that have begun in another namespace.
func (conn *connection) followTypedNamespace(ctx context.Context, use targeting.Use, names []string) {
	conn.lookup.FollowToWrite(ctx, use, names)
	if conn.store != conn.lookup.Store {
		conn.store = conn.lookup.Store
		conn.earlyHistories = nil
		conn.readHashKeyAhead(ctx)
		conn.lookup.ReadAhead(ctx, names)
	}
}

func (conn *connection) newPlanInput(config *rules.Config) *manifestSet {
	return &manifestSet{conn: conn, records: map[string]*state.Record{}, rules: config}
}

// addInput adds a manifest with its record, and with the objects that outlive its releases. charts are the
// releases that were rendered for it.
func (set *manifestSet) addInput(in planner.Input, charts []builder.Release) {
	declared, _ := set.conn.loaded.File.FindManifest(in.Manifest) // a removed manifest has no timeout
	in.WaitTimeout = declared.Timeout
	if in.Record != nil {
		set.records[in.Manifest] = in.Record
		in.Implicit = findCreatedNamespaces(in.Record)
		in.ChartDefinitions = releases.ListChartDefinitions(in, charts)
	}
	set.manifests = append(set.manifests, in)
}

// findInput returns the input of a manifest, or an empty one.
func (set *manifestSet) findInput(manifest string) *planner.Input {
	for i := range set.manifests {
		if set.manifests[i].Manifest == manifest {
			return &set.manifests[i]
		}
	}
	return &planner.Input{}
}

func (set *manifestSet) warnAboutDamage(rec *state.Record) {
	for _, d := range rec.Damaged {
		set.remarks.Add(plan.Caution(plan.TypeRecord,
			"record of manifest %s: %s; nothing is deleted until this is fixed", rec.Manifest, d).In(rec.Manifest))
	}
}

// masker hides secret values in messages, including those that the rules in the files select.
func (set *manifestSet) masker(show bool) mask.Masker {
	return set.conn.loader.Masker(show).WithRules(rules.MaskRules(set.rules))
}

func (set *manifestSet) hideLiveSecrets(secrets *mask.Secrets) {
	set.liveSecrets = set.liveSecrets.With(secrets)
	if set.conn.loader.Hide != nil {
		set.conn.loader.Hide(secrets)
	}
}

func (set *manifestSet) hideReleaseSecrets(revisions ...storage.Release) {
	set.hideLiveSecrets(storage.FindSecrets(set.conn.loader.Masker(false), revisions...))
}

// findHelmOnlySecrets returns the value for the field helmOnlySecrets.
func (set *manifestSet) findHelmOnlySecrets() *mask.Secrets {
	if set.liveSecrets == nil {
		return nil
	}
	var bodies []map[string]any
	for _, in := range set.manifests {
		for _, o := range in.Objects {
			bodies = append(bodies, o.Body)
		}
	}
	for _, rec := range set.records {
		for _, e := range slice.Filter(rec.Entries, state.Entry.HasBody) {
			bodies = append(bodies, e.LastApplied())
		}
	}
	return set.hasher.DropRecorded(set.liveSecrets, bodies)
}

// newHasherForLive returns the hasher for objects from before the run. It also hides the values that only they have.
func (set *manifestSet) newHasherForLive() mask.Hasher {
	hasher := set.hasher
	hasher.Secrets = hasher.Secrets.With(set.helmOnlySecrets)
	return hasher
}

// newReleases returns the releases of built manifests.
func (set *manifestSet) newReleases(results []builder.Result) releases.Set {
	return releases.Set{
		Client:        set.conn.client,
		Commands:      set.conn.lookup.Commands(),
		Results:       results,
		Records:       set.records,
		Selected:      set.conn.loaded.Selected,
		Hasher:        set.hasher,
		Remarks:       &set.remarks,
		Hide:          set.hideReleaseSecrets,
		HasTazunaFile: set.conn.loaded.File.DescribesProject,
	}
}

func (conn *connection) readLive(ctx context.Context, entries []state.Entry) (map[object.Ref]rollback.Live, error) {
	all, err := inventory.Live(ctx, conn.client, entries)
	out := map[object.Ref]rollback.Live{}
	for key, found := range all {
		out[key.Ref()] = toRollbackLive(found)
	}
	return out, err
}

// readHistory returns the revisions of a record. It has none if they can't be read, because they only serve an advice.
func (set *manifestSet) readHistory(ctx context.Context, rec *state.Record) *history.History {
	past, err := history.Read(ctx, set.conn.store, rec, set.hasher)
	if err != nil {
		klog.V(2).InfoS("the history can't be read", "manifest", rec.Manifest, "error", err)
		return &history.History{}
	}
	return past
}
