package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/target"
)

// targets has what a run is about, by manifest. Only the functions in this file set them, before the run plans.
type targets map[string]target.Target

// listNamespaces returns the namespace of each manifest's objects that have none.
func (all targets) listNamespaces() map[string]string {
	namespaces := map[string]string{}
	for name, t := range all {
		namespaces[name] = t.Namespace
	}
	return namespaces
}

// listAssumed returns the selected targets whose environment the user hasn't named.
func (all targets) listAssumed(selected map[string]bool) []target.Target {
	var assumed []target.Target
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
	return maps.EqualFunc(all, others, func(a, b target.Target) bool { return a.Qualifier == b.Qualifier })
}

// findTarget sets the target and the record of a manifest.
func (ws *workspace) findTarget(ctx context.Context, q target.Request) error {
	t, rec, err := ws.lookup.Find(ctx, q)
	if err != nil {
		return err
	}
	if rec.BodiesErr != nil { // the guards need the uids and the applied values
		return fmt.Errorf("read the record of manifest %s: %w", rec.Address(), rec.BodiesErr)
	}
	ws.targets[q.Manifest] = t
	ws.records[q.Manifest] = rec
	return nil
}

// buildForTargets finds the targets of all manifests, and builds them. A build needs its target, but only
// the build shows whether -n applies to the files, and whether they continue a record of another name. So it
// builds for the likely targets first, and again in the rare case that they were wrong.
func buildForTargets(ctx context.Context, f *builtFiles, o Options) error {
	build := func() error { return f.build(ctx) }
	if err := findBuildTargets(ctx, f, o); err != nil {
		return err
	}
	if err := build(); err != nil {
		return err
	}
	likely := maps.Clone(f.targets)
	if err := findBuildTargets(ctx, f, o); err != nil {
		return err
	}
	if !likely.hasSameRecords(f.targets) {
		if err := f.loader.WithoutNotices(build); err != nil {
			return err
		}
	}
	continues, err := continueRecords(ctx, f.workspace, target.Build, f.results)
	if err != nil {
		return err
	}
	if useRenamedRecords(ctx, f) || continues {
		return f.loader.WithoutNotices(build)
	}
	return nil
}

// findBuildTargets sets the targets of all manifests in the file.
func findBuildTargets(ctx context.Context, f *builtFiles, o Options) error {
	if !f.loaded.IsRecorded {
		f.targets[""] = f.lookup.NewRequest(target.Build, "").Describe(state.Header{})
		return nil
	}
	var names []string
	for _, m := range f.loaded.FileManifests() {
		names = append(names, m.Name)
	}
	f.lookup.ReadAhead(ctx, names)
	for _, name := range names {
		q := f.lookup.NewRequest(target.Build, name)
		q.Moves = o.Plan.ChangeNamespace
		q.Built = f.built[name]
		err := f.findTarget(ctx, q)
		if host.IsRefused(ctx, err) && !f.loaded.Selected[name] { // the run doesn't write it, so any record serves
			q.Qualifier = new("")
			q.Built = nil
			err = f.findTarget(ctx, q)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// describeBuilt returns the facts about a manifest whose objects have no default namespace yet. namespace is
// that of the build.
func describeBuilt(r build.Result, namespace string, kinds build.Scoper) *target.Built {
	named := sets.New[string]()
	for _, o := range r.Objects {
		if o.Namespace() != "" {
			named.Insert(o.Namespace())
		} else if isNamespaced, isKnown, _ := kinds.Namespaced(o.Ref().GroupKind(), o.GVK().Version); isNamespaced || !isKnown { // kinds keeps the error
			named.Insert(cmp.Or(o.Home, r.DefaultNamespace))
		}
	}
	hasOpenRelease := slices.ContainsFunc(r.Releases, func(release build.Release) bool {
		return release.Namespace == ""
	})
	follows := named.Has("") || (hasOpenRelease && named.Has(namespace))
	return &target.Built{FollowsNamespace: follows, Namespaces: sets.List(named.Delete(""))}
}

// continueRecords gives an environment without a record the stray record whose objects its files build.
// It reports whether there is one.
func continueRecords(
	ctx context.Context, ws *workspace, use target.Use, results []build.Result,
) (found bool, err error) {
	for _, r := range results {
		rec := ws.records[r.Manifest]
		if rec == nil || rec.Exists || ws.targets[r.Manifest].IsInstallation {
			continue
		}
		next, err := ws.lookup.Continue(ctx, rec, r.Objects)
		if err != nil {
			return false, err
		}
		if next != nil {
			ws.records[r.Manifest] = next
			ws.targets[r.Manifest] = ws.lookup.NewRequest(use, r.Manifest).Describe(next.Header())
			found = true
		}
	}
	return found, nil
}

// useRenamedRecords gives each manifest without a record the record of its former name. The run
// compares with that record and writes it, so a chart is upgraded instead of installed. It reports
// whether there is such a manifest.
func useRenamedRecords(ctx context.Context, f *builtFiles) (found bool) {
	isNew := func(name string) bool { return f.records[name] != nil && !f.records[name].Exists }
	if slices.ContainsFunc(slices.Collect(maps.Keys(f.loaded.Selected)), isNew) {
		f.findRemovedManifests(ctx)
	}
	for _, m := range f.removed {
		if m.isRenamed() && isNew(m.heir) && f.lookup.CheckGuards(ctx, m.record.Address()) == nil {
			f.records[m.heir] = m.record
			f.targets[m.heir] = f.lookup.NewRequest(target.Build, m.heir).Describe(m.record.Header())
			found = true
		}
	}
	return found
}

// findTargetsToDestroy sets the targets of a destroy. It only builds the files if one may continue a stray record.
func findTargetsToDestroy(ctx context.Context, ws *workspace, names []string) error {
	ws.lookup.ReadAhead(ctx, names)
	var withStrays *target.Target
	for _, name := range names {
		if err := ws.findTarget(ctx, ws.lookup.NewRequest(target.Undo, name)); err != nil {
			return err
		}
		rec := ws.records[name]
		if !rec.Exists && len(ws.lookup.FindStrays(rec)) > 0 {
			withStrays = new(ws.targets[name])
		}
	}
	if withStrays == nil || !ws.loaded.File.DescribesProject {
		return nil
	}
	built, err := ws.loader.BuildEach(ctx, ws.loaded, input.BuildOptions{Client: ws.client, Unresolved: true})
	if err == nil {
		built.Results, err = build.Finish(ctx, built.Results, &scopes{ctx: ctx, client: ws.client}, withStrays.Namespace)
	}
	if err != nil {
		return fmt.Errorf("find the objects of environment %s: %w", withStrays.Qualifier, err)
	}
	_, err = continueRecords(ctx, ws, target.Undo, built.Results)
	return err
}
