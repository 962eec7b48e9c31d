package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// targets has what a run is about, by manifest. Only the functions in this file set them, before the run plans.
type targets map[string]targeting.Target

// listNamespaces returns the namespace of each manifest's objects that have none.
func (all targets) listNamespaces() map[string]string {
	namespaces := map[string]string{}
	for name, t := range all {
		namespaces[name] = t.Namespace
	}
	return namespaces
}

// listAssumed returns the selected targets whose environment the user hasn't named.
func (all targets) listAssumed(selected map[string]bool) []targeting.Target {
	var assumed []targeting.Target
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all[name].IsAssumed && selected[name] {
			assumed = append(assumed, all[name])
		}
	}
	return assumed
}

// checkAssumed refuses files without -e that don't suit the environment of their record.
func (all targets) checkAssumed(k *records.Lookup, selected map[string]bool) error {
	for _, t := range all.listAssumed(selected) {
		if err := k.CheckAssumed(t); err != nil {
			return err
		}
	}
	return nil
}

// hasSameRecords reports whether two plans of a run mean the same records.
func (all targets) hasSameRecords(others targets) bool {
	return maps.EqualFunc(all, others, func(a, b targeting.Target) bool { return a.Qualifier == b.Qualifier })
}

// findTarget sets the target and the record of a manifest.
func (set *manifestSet) findTarget(ctx context.Context, q targeting.Request) error {
	t, rec, err := set.conn.lookup.Find(ctx, q)
	if err != nil {
		return err
	}
	return set.setTarget(t, rec)
}

func (set *manifestSet) setTarget(t targeting.Target, rec *state.Record) error {
	if rec.BodiesErr != nil { // the guards need the uids and the applied values
		return fmt.Errorf("read the record of manifest %s: %w", rec.Address(), rec.BodiesErr)
	}
	set.conn.targets[t.Manifest] = t
	set.records[t.Manifest] = rec
	return nil
}

// correctTargets finds the targets again with the facts of a build, and reports whether one has another record.
func (f *builtFiles) correctTargets(ctx context.Context) (bool, error) {
	likely := maps.Clone(f.conn.targets)
	if err := f.findTargets(ctx); err != nil {
		return false, err
	}
	return !maps.EqualFunc(likely, f.conn.targets, func(a, b targeting.Target) bool { return a.Record == b.Record }), nil
}

// findTargets sets the targets of all manifests in the file. Before the first build, they are only the likely ones.
func (f *builtFiles) findTargets(ctx context.Context) error {
	if !f.conn.loaded.IsRecorded {
		f.conn.targets[""] = f.conn.lookup.NewRequest(targeting.Build, "").Describe(state.Header{})
		return nil
	}
	var names []string
	for _, m := range f.conn.loaded.FileManifests() {
		names = append(names, m.Name)
	}
	f.conn.lookup.ReadAhead(ctx, names)
	if len(f.conn.targets) == 0 {
		f.conn.followTypedNamespace(ctx, targeting.Build, names)
	}
	findFormer := func(t targeting.Target, missing *state.Record) (*state.Record, error) {
		return f.findFormerRecord(ctx, t, missing)
	}
	for _, name := range names {
		q := f.conn.lookup.NewRequest(targeting.Build, name)
		q.Moves = f.changesNamespace
		q.Built = f.built[name]
		t, rec, err := f.conn.lookup.FindWithRenames(ctx, q, findFormer)
		if host.IsRefused(ctx, err) && !f.conn.loaded.Selected[name] { // the run doesn't write it, so any record serves
			q.Qualifier = new("")
			q.Built = nil
			t, rec, err = f.conn.lookup.FindWithRenames(ctx, q, findFormer)
		}
		if err != nil {
			return err
		}
		if err := f.set.setTarget(t, rec); err != nil {
			return err
		}
	}
	return nil
}

// describeBuilt returns the facts about a manifest whose objects have no default namespace yet. namespace is
// that of the build.
func describeBuilt(r builder.Result, namespace string, kinds builder.Scoper) *targeting.Built {
	named := sets.New[string]()
	for _, o := range r.Objects {
		if o.Namespace() != "" {
			named.Insert(o.Namespace())
		} else if isNamespaced, isKnown, _ := kinds.Namespaced(o.Ref().GroupKind(), o.GVK().Version); isNamespaced || !isKnown { // kinds keeps the error
			named.Insert(cmp.Or(o.DefaultNamespace, r.DefaultNamespace))
		}
	}
	hasOpenRelease := slices.ContainsFunc(r.Releases, func(release builder.Release) bool {
		return release.Namespace == ""
	})
	follows := named.Has("") || (hasOpenRelease && named.Has(namespace))
	return &targeting.Built{FollowsNamespace: follows, Namespaces: sets.List(named.Delete(""))}
}

// findFormerRecord implements records.FormerFinder. The run compares with that record and writes it, so a chart is
// upgraded instead of installed.
func (f *builtFiles) findFormerRecord(ctx context.Context, t targeting.Target, missing *state.Record) (*state.Record, error) {
	if f.built[t.Manifest] == nil {
		return nil, nil
	}
	stray, err := findContinuedStray(ctx, f.conn.lookup, t, missing, f.results)
	if err != nil {
		return nil, err
	}
	if stray != nil {
		return stray, nil
	}
	if f.conn.loaded.Selected[t.Manifest] {
		f.findRemovedManifests(ctx)
	}
	for _, m := range slices.Backward(f.removed) {
		if m.heir == t.Manifest && m.isRenamed() && f.conn.lookup.CheckGuards(ctx, m.record.Address()) == nil {
			return m.record, nil
		}
	}
	return nil, nil
}

// findContinuedStray returns the stray record whose objects the files of an environment build, or nil.
func findContinuedStray(
	ctx context.Context, k *records.Lookup, t targeting.Target, missing *state.Record, results []builder.Result,
) (*state.Record, error) {
	i := slices.IndexFunc(results, func(r builder.Result) bool { return r.Manifest == t.Manifest })
	if i < 0 || t.IsInstallation {
		return nil, nil
	}
	return k.Continue(ctx, missing, results[i].Objects)
}

// findTargetsToDestroy sets the targets of a destroy. It only builds the files if one may continue a stray record.
func findTargetsToDestroy(ctx context.Context, set *manifestSet, names []string) error {
	set.conn.lookup.ReadAhead(ctx, names)
	set.conn.followTypedNamespace(ctx, targeting.Undo, names)
	var results []builder.Result
	findFormer := func(t targeting.Target, missing *state.Record) (former *state.Record, err error) {
		if !set.conn.loaded.File.DescribesProject || len(set.conn.lookup.FindStrays(missing)) == 0 {
			return nil, nil
		}
		if len(results) == 0 {
			results, err = buildUnresolved(ctx, set, t.Namespace)
		}
		if err != nil {
			return nil, fmt.Errorf("find the objects of environment %s: %w", t.Qualifier, err)
		}
		return findContinuedStray(ctx, set.conn.lookup, t, missing, results)
	}
	for _, name := range names {
		t, rec, err := set.conn.lookup.FindWithRenames(ctx, set.conn.lookup.NewRequest(targeting.Undo, name), findFormer)
		if err != nil {
			return err
		}
		if err := set.setTarget(t, rec); err != nil {
			return err
		}
	}
	return nil
}

// buildUnresolved builds the files without their secret sources.
func buildUnresolved(ctx context.Context, set *manifestSet, namespace string) ([]builder.Result, error) {
	built, err := set.conn.loader.BuildEach(ctx, set.conn.loaded, input.BuildOptions{Client: set.conn.client, Unresolved: true})
	if err != nil {
		return nil, err
	}
	return builder.Finish(ctx, built.Results, &scopes{ctx: ctx, client: set.conn.client}, namespace)
}
