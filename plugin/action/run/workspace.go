package run

import (
	"cmp"
	"context"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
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

// connection is the cluster of a run, and the records that the run means there. Several plans may share it.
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

// workspace collects the input of one plan: the records, the desired objects and their rules.
type workspace struct {
	conn    *connection
	records map[string]*state.Record
	inputs  []planner.Input
	rules   *rules.Config
	hasher  mask.Hasher
	// liveSecrets are guessed from Helm's releases. They are only masked in the output.
	liveSecrets *mask.Secrets
	// helmOnlySecrets are those of liveSecrets that neither the files nor the records have in plain text.
	helmOnlySecrets *mask.Secrets
	// remarks become warnings and notes of the plan.
	remarks plan.Findings
}

// openWorkspace connects to the cluster. The result has the built-in rules, and no records yet.
func openWorkspace(ctx context.Context, loader *input.Loader, loaded *input.Loaded, o Options) (*workspace, error) {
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
	return conn.newWorkspace(&defaults), nil
}

func (conn *connection) newWorkspace(config *rules.Config) *workspace {
	return &workspace{conn: conn, records: map[string]*state.Record{}, rules: config}
}

// addInput adds a manifest with its record, and with the objects that outlive its releases. charts are the
// releases that were rendered for it.
func (ws *workspace) addInput(in planner.Input, charts []builder.Release) {
	declared, _ := ws.conn.loaded.File.FindManifest(in.Manifest) // a removed manifest has no timeout
	in.WaitTimeout = declared.Timeout
	if in.Record != nil {
		ws.records[in.Manifest] = in.Record
		in.Implicit = findCreatedNamespaces(in.Record)
		in.ChartDefinitions = releases.ListChartDefinitions(in, charts)
	}
	ws.inputs = append(ws.inputs, in)
}

// findInput returns the input of a manifest, or an empty one.
func (ws *workspace) findInput(manifest string) *planner.Input {
	for i := range ws.inputs {
		if ws.inputs[i].Manifest == manifest {
			return &ws.inputs[i]
		}
	}
	return &planner.Input{}
}

func (ws *workspace) warnAboutDamage(rec *state.Record) {
	for _, d := range rec.Damaged {
		ws.remarks.Add(plan.Caution(plan.TypeRecord,
			"record of manifest %s: %s; nothing is deleted until this is fixed", rec.Manifest, d).In(rec.Manifest))
	}
}

// masker hides secret values in messages, including those that the rules in the files select.
func (ws *workspace) masker(show bool) mask.Masker {
	return ws.conn.loader.Masker(show).WithRules(rules.MaskRules(ws.rules))
}

func (ws *workspace) hideLiveSecrets(secrets *mask.Secrets) {
	ws.liveSecrets = ws.liveSecrets.With(secrets)
	if ws.conn.loader.Hide != nil {
		ws.conn.loader.Hide(secrets)
	}
}

func (ws *workspace) hideReleaseSecrets(revisions ...storage.Release) {
	ws.hideLiveSecrets(storage.FindSecrets(ws.conn.loader.Masker(false), revisions...))
}

// findHelmOnlySecrets returns the value for the field helmOnlySecrets.
func (ws *workspace) findHelmOnlySecrets() *mask.Secrets {
	if ws.liveSecrets == nil {
		return nil
	}
	var bodies []map[string]any
	for _, in := range ws.inputs {
		for _, o := range in.Objects {
			bodies = append(bodies, o.Body)
		}
	}
	for _, rec := range ws.records {
		for _, e := range slice.Filter(rec.Entries, state.Entry.HasBody) {
			bodies = append(bodies, e.LastApplied())
		}
	}
	return ws.hasher.DropRecorded(ws.liveSecrets, bodies)
}

// newHasherForLive returns the hasher for objects from before the run. It also hides the values that only they have.
func (ws *workspace) newHasherForLive() mask.Hasher {
	hasher := ws.hasher
	hasher.Secrets = hasher.Secrets.With(ws.helmOnlySecrets)
	return hasher
}

// newReleases returns the releases of built manifests.
func (ws *workspace) newReleases(results []builder.Result) releases.Set {
	return releases.Set{
		Client:   ws.conn.client,
		Commands: ws.conn.lookup.Commands(),
		Results:  results,
		Records:  ws.records,
		Selected: ws.conn.loaded.Selected,
		Hasher:   ws.hasher,
		Remarks:  &ws.remarks,
		Hide:     ws.hideReleaseSecrets,
	}
}

func (conn *connection) readLive(ctx context.Context, entries []state.Entry) (map[object.Ref]rollback.Live, error) {
	all, err := inventory.Live(ctx, conn.client, entries)
	out := map[object.Ref]rollback.Live{}
	for key, found := range all {
		live := rollback.Live{Err: found.Err}
		if found.Object != nil {
			live.Body = found.Object.Object
		}
		out[key.Ref()] = live
	}
	return out, err
}

// readHistory returns the revisions of a record. It has none if they can't be read, because they only serve an advice.
func (ws *workspace) readHistory(ctx context.Context, rec *state.Record) *history.History {
	past, err := history.Read(ctx, ws.conn.store, rec, ws.hasher)
	if err != nil {
		klog.V(2).InfoS("the history can't be read", "manifest", rec.Manifest, "error", err)
		return &history.History{}
	}
	return past
}
