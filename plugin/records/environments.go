package records

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// checkEnvironment refuses the environment of the Filter if the records name only others. A mistyped
// name would hide their objects, so all would seem well.
func (r *Set) checkEnvironment(ctx context.Context) error {
	wanted := r.Filter.Environment
	var known []string
	var unreadable error
	for _, name := range r.Manifests {
		rec, err := r.fetch(ctx, name)
		if err != nil {
			unreadable = err
			continue
		}
		r.unread[name] = rec
		if known = append(known, rec.KnownEnvironments()...); slices.Contains(known, wanted) {
			return nil
		}
	}
	switch {
	case len(known) == 0:
		return nil // Read reports the unreadable records
	case unreadable != nil:
		return unreadable // that record may have the environment
	}
	return fmt.Errorf("no selected record has the environment %q%s", wanted, wording.DidYouMean(wanted, slices.Compact(slices.Sorted(slices.Values(known)))))
}

// noteUnapplied explains the empty result for a manifest of a tazuna.yaml that only other
// environments have applied.
func (r *Set) noteUnapplied(rec *state.Record) {
	wanted := r.Filter.Environment
	isSelected := func(e state.Entry) bool { return !e.IsOnlyOfOthers(wanted) }
	if r.loaded.File != nil && len(rec.Entries) > 0 && !slices.ContainsFunc(rec.Entries, isSelected) && slices.Contains(r.Manifests, rec.Manifest) {
		r.host.Note("manifest %s isn't applied in environment %s", rec.Manifest, wanted)
	}
}

// LastRun returns the last run of the Filter's environment in a record that was read. It has no time
// if that run is unknown.
func (r *Set) LastRun(manifest string) history.Revision { return r.lastRuns[manifest] }

func (r *Set) describeLastRun(whole *state.Record) history.Revision {
	rec := whole.WithLastRunOf(r.Filter.Environment)
	last := history.DescribeLastRun(rec)
	if r.Drift && last.Time.IsZero() { // the original tool only records a time and a commit
		last.Time = rec.LastSyncedAt
	}
	return last
}
