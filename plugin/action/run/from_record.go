package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/recorded"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// recordedInput replaces the build of a run that only has --image. Package recorded has its decisions.
type recordedInput struct {
	*recorded.Release
	// live has the workloads, which were read for their secret values.
	live map[object.Ref]*unstructured.Unstructured
}

// buildFromRecord makes the recorded workloads with their new images the inputs of the planner.
func (f *builtFiles) buildFromRecord(ctx context.Context) error {
	rec, err := f.findRecordToContinue(ctx)
	if err != nil {
		return err
	}
	if err := f.set.readHashKeyOfRecords(ctx); err != nil {
		return err
	}
	past, err := history.Read(ctx, cmp.Or(f.conn.earlyHistories, f.conn.store), rec, f.set.hasher)
	if err != nil {
		return fmt.Errorf("read the history of manifest %s: %w", rec.Manifest, err)
	}
	release, err := recorded.NewRelease(rec, past.ListStarted(), f.conn.loaded.Overrides.Images)
	if err != nil {
		return explainNoRelease(f.conn.targets[rec.Manifest], err)
	}
	if mayHaveRollback(rec) {
		go f.conn.lookup.ReadHistory(ctx, rec) //nolint:errcheck // findUndoneRollbacks gets the result
	}
	f.recorded = &recordedInput{Release: release, live: map[object.Ref]*unstructured.Unstructured{}}
	f.set.rules = new(f.set.rules.With(parseRules(release.Revision, &f.set.remarks)))
	restoration, err := f.restoreWorkloads(ctx, rec)
	if err != nil {
		return err
	}
	return f.addWorkloads(rec, restoration)
}

func (f *builtFiles) findRecordToContinue(ctx context.Context) (*state.Record, error) {
	names := f.conn.loaded.Source.Manifests
	f.conn.readRecordsAhead(ctx, names)
	if err := f.set.findTarget(ctx, f.conn.lookup.NewRequest(targeting.Undo, names[0])); err != nil {
		return nil, err
	}
	rec := f.set.records[names[0]]
	f.set.warnAboutDamage(rec)
	err := checkRecordToRollBack(ctx, f.set, rec)
	switch {
	case err == nil:
		return rec, nil
	case rec.Exists || len(rec.Siblings) > 0:
		return nil, fmt.Errorf("manifest %s: %w", rec.Manifest, err)
	}
	return nil, host.Refuse("manifest %s: %w\n--image without files needs a record. To record objects that kubectl has deployed, run: %s",
		rec.Manifest, err, f.conn.targets[rec.Manifest].Command("state adopt", "--from", "kubectl", "-l", "SELECTOR"))
}

func explainNoRelease(t targeting.Target, err error) error {
	switch {
	case errors.Is(err, recorded.ErrUnfinished):
		return host.Refuse("manifest %s: %w, so a new image would make a release that no files describe. Apply the files, or first run: %s",
			t.Manifest, err, t.Command("rollback"))
	case errors.As(err, new(*recorded.NeedsFilesError)):
		return host.Refuse("manifest %s: %w", t.Manifest, err)
	}
	return err
}

// restoreWorkloads replaces the hashes in the recorded workloads with their live values. It also reads the Secrets of the
// record, since a log or an error may quote them.
func (f *builtFiles) restoreWorkloads(ctx context.Context, rec *state.Record) (*rollback.Restoration, error) {
	workloads := f.recorded.Workloads
	var needed []schema.GroupVersionKind
	for _, e := range workloads {
		needed = append(needed, e.Key.Ref().GroupKind().WithVersion(e.Key.Version))
	}
	go readSchemas(ctx, f.conn.client, needed)
	secrets := slice.Filter(rec.Entries, func(e state.Entry) bool { return e.Key.Ref().GroupKind() == kinds.Secret })
	all, err := inventory.Live(ctx, f.conn.client, slices.Concat(workloads, secrets), rec)
	if err != nil {
		return nil, err
	}
	live := map[object.Ref]rollback.Live{}
	var bodies []map[string]any
	for key, found := range all {
		live[key.Ref()] = toRollbackLive(found)
		if found.Object != nil {
			f.recorded.live[key.Ref()] = found.Object
			bodies = append(bodies, found.Object.Object)
		}
	}
	if err := findFailedRead(live); err != nil {
		return nil, err
	}
	if loader := f.conn.loader; loader.Hide != nil {
		loader.Hide(loader.Masker(false).With(slice.Filter(bodies, object.IsSecret)...).Secrets())
	}
	kept := sets.New(f.recorded.Kept...)
	return rollback.Destination{
		Name:      fmt.Sprint("revision ", f.recorded.Revision.Number),
		Entries:   rec.Entries,
		Record:    rec,
		HashKey:   f.set.hasher.Key,
		IsCurrent: true,
		Covers:    func(ref object.Ref) bool { return !kept.Has(ref) },
	}.Restore(live), nil
}

func (f *builtFiles) addWorkloads(rec *state.Record, r *rollback.Restoration) (err error) {
	f.set.hasher = newHasherForRestored(r, mask.Hasher{Hide: rules.HiddenBy(f.set.rules), IsKeyLost: f.set.hasher.IsKeyLost})
	in := planner.Input{
		Manifest:         rec.Manifest,
		Objects:          r.ListObjects(rec.Manifest),
		Record:           rec,
		DefaultNamespace: f.recorded.DefaultNamespace(),
		Kept:             f.recorded.Kept,
		Hidden:           r.MaskRules(),
		Refused:          map[object.Ref]string{},
	}
	for _, ref := range slices.Concat(r.ListOtherValues(), slices.Collect(maps.Keys(r.Refused))) {
		in.Refused[ref] = "the cluster doesn't have its recorded secret values, or they can't be compared: apply the files"
	}
	for i, o := range in.Objects {
		in.Objects[i].Body, _, err = f.recorded.Images.Apply(o.Body)
		if err != nil {
			return err
		}
	}
	f.results = []builder.Result{{Manifest: rec.Manifest, Objects: in.Objects, Warnings: f.recorded.Warnings}}
	f.set.remarks.Add(preflight.ListBuildWarnings(f.results[0])...)
	f.set.addInput(in, nil)
	return nil
}

// gatherRecordedInputs is gatherInputs for a run that deletes nothing, and takes nothing over.
func (f *builtFiles) gatherRecordedInputs(o Options) (*releaseInputs, error) {
	if o.Plan.RestartsStale != nil && *o.Plan.RestartsStale {
		return nil, errors.New("--restart-stale needs the files, since a run without them only changes images")
	}
	policy := f.completePolicy(o.Plan)
	policy.Prune = false
	return &releaseInputs{
		files:    f,
		options:  o,
		settings: f.set.preparePlanner(policy),
		Inputs:   planner.Inputs{Manifests: f.set.manifests, Live: f.recorded.live, NeedsExactHashes: o.NeedsExactHashes},
	}, nil
}

// describeImages returns the intent of the run. Its revision repeats the deployed one, apart from the images.
func (p *ReleasePlan) describeImages(m plan.Manifest, planDigest string) journal.Intent {
	release := p.files.recorded
	base := release.Revision
	it := p.compared.repeatRevision(m, base)
	it.SetCharts(m.Record, base.Charts, m.Record.Renderings)
	it.Record.PlanDigest = planDigest
	it.Revision.FilesDigest = release.DigestFiles(p.Plan)
	settings := &it.Revision.Settings
	settings.SetImages = base.Settings.SetImages
	settings.RecreateRuns = base.Settings.RecreateRuns
	settings.RestartsStale = base.Settings.RestartsStale
	settings.KeepsStale = base.Settings.KeepsStale
	return it
}
