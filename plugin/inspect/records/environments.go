package records

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findAddresses returns the records of a manifest in the selected environment, or in all of them. A
// manifest without a record gets one address too.
func (r *Set) findAddresses(ctx context.Context, manifest string) ([]state.Address, error) {
	all, err := r.Reader.FindAll(ctx, manifest)
	for _, at := range all {
		r.environments[manifest] = append(r.environments[manifest], at.Environment)
	}
	i := slices.Index(r.environments[manifest], r.environment)
	switch {
	case err != nil:
		return nil, err
	case r.environment == "" && len(all) == 1:
		return all, r.CheckGuards(ctx, all[0])
	case r.environment == "" && len(all) > 1:
		return all, nil
	case i >= 0:
		return all[i : i+1], nil
	case len(all) > 0 && all[0].Environment == "" && !r.Store.IsPreview(r.environment) && (len(all) == 1 || r.loaded.File.DescribesProject) && r.mayHaveEnvironment(ctx, all[0]):
		r.host.Note("the record of manifest %s doesn't name the environment of these objects yet: the next apply -e does that", manifest)
		return all[:1], nil
	case len(all) > 0 && r.loaded.File.DescribesProject:
		r.host.Note("manifest %s isn't applied in environment %s", manifest, r.environment)
	}
	rec, err := r.Reader.Find(ctx, manifest, r.environment)
	if err != nil { // Read reports it
		return []state.Address{{Manifest: manifest, Environment: r.environment}}, nil //nolint:nilerr // see above
	}
	return []state.Address{rec.Address()}, nil
}

// mayHaveEnvironment reports whether an older version may have stored the selected environment in a
// record without one.
func (r *Set) mayHaveEnvironment(ctx context.Context, at state.Address) bool {
	rec, err := r.Reader.Read(ctx, at)
	return err != nil || rec.MayMixEnvironments() && (len(r.withoutOthers(rec).Namespaces()) > 0 || len(rec.Namespaces()) == 0 && !rec.IsUnclear)
}

// withoutOthers removes the objects in the namespaces of other environments from a record without one.
func (r *Set) withoutOthers(rec *state.Record) *state.Record {
	if rec.Environment != "" || r.environment == "" {
		return rec
	}
	foreign := sets.New(slices.Collect(maps.Values(r.Store.Namespaces))...).Delete("", r.Store.Namespaces[r.environment])
	others := map[object.Ref]bool{}
	for _, e := range rec.Entries {
		others[e.Key.Ref()] = foreign.Has(e.Key.Namespace)
	}
	return rec.Without(others)
}

// checkEnvironment refuses an environment that no record has. A mistyped name would hide all objects, so
// all would seem well.
func (r *Set) checkEnvironment() error {
	known := sets.New(slices.Concat(slices.Collect(maps.Values(r.environments))...)...)
	if known.Has(r.environment) || len(known) == 0 || len(known.Delete("")) == 0 && slices.ContainsFunc(r.Records, r.isRecorded) {
		return nil
	}
	return fmt.Errorf("no selected record has the environment %q%s", r.environment, wording.DidYouMean(r.environment, sets.List(known)))
}

func (r *Set) isRecorded(at state.Address) bool {
	return slices.Contains(r.environments[at.Manifest], at.Environment)
}

// ShownEnvironment returns the environment of a record if its manifest has several, or "".
func (r *Set) ShownEnvironment(at state.Address) string {
	if len(r.environments[at.Manifest]) < 2 {
		return ""
	}
	return at.Environment
}

// DescribeLastRun returns the run that the objects of a record come from. It has no time if that run is
// unknown.
func (r *Set) DescribeLastRun(ctx context.Context, whole *state.Record) history.Revision {
	rec := *whole
	if rec.LastRun = whole.LastRun.Effective(); whole.LastRun.RecordOnly && !rec.LastRun.RecordOnly {
		rec.Metadata = state.Metadata{}
	}
	last := history.DescribeLastRun(&rec)
	if last.Result == history.Running && !r.Store.IsRunning(ctx, rec.Address()) {
		last.Result = history.Interrupted
	}
	if r.Drift && last.Time.IsZero() { // the original tool only records a time and a commit
		last.Time = rec.LastSyncedAt
	}
	return last
}
