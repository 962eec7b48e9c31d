package inspect

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// historyCache lets all manifests of one status share the histories that their rollbacks depend on.
type historyCache = cluster.Cache[state.Address, *history.History]

// SuggestRollback asks the adviser of failed runs, so that status and such a run agree.
func (s *ownRecords) SuggestRollback(ctx context.Context, rec *state.Record, revision int, created []object.Ref) (string, error) {
	locate := func(manifest string) state.Address {
		at := rec.Address()
		at.Manifest = manifest
		return at
	}
	read := func(manifest string) (*history.History, error) {
		at := locate(manifest)
		return s.histories.Get(at, func() (*history.History, error) { return s.readCurrentHistory(ctx, at) })
	}
	histories := rollback.Histories{}
	series, err := rollback.ReadSeries(read, histories, rec.Manifest)
	order := s.listNeighbours(ctx, rec)
	if err == nil && series.Has(rec.Manifest) { // a later failed run may only have changed them
		series, err = rollback.ReadSeries(read, histories, order...)
	}
	if err != nil {
		return "", err
	}
	ready, err := histories[rec.Manifest].Find(revision)
	if err != nil {
		return "", err
	}
	formatter := rollback.Formatter{
		FindTarget:   func(manifest string) targeting.Target { return s.Describe(ctx, locate(manifest)) },
		FieldManager: rec.FieldManager,
	}
	trouble := rollback.Trouble{LastReady: rollback.Step{Manifest: rec.Manifest, To: ready}, Created: created}
	advice := series.AdviseFor(trouble, []string{rec.Manifest}, order, formatter.CanJoin)
	return strings.Join(formatter.Format(advice.Commands...), " && "), nil
}

// readCurrentHistory returns nil if there is no record.
func (s *ownRecords) readCurrentHistory(ctx context.Context, at state.Address) (*history.History, error) {
	rec, err := s.ReadAgain(ctx, at)
	if err != nil || !rec.Exists {
		return nil, err
	}
	return history.Read(ctx, s.Store.At(rec.RecordNamespace), rec, mask.Hasher{})
}

// listNeighbours returns the manifests that may share runs with a record: those of its file, or else of its project.
func (s *ownRecords) listNeighbours(ctx context.Context, rec *state.Record) (names []string) {
	for _, m := range s.Loaded.Manifests {
		names = append(names, m.Name)
	}
	if s.Loaded.Path != "" && slices.Contains(names, rec.Manifest) {
		return names
	}
	headers, err := s.ReaderAt(rec.RecordNamespace).List(ctx)
	if err != nil || rec.Project == "" { // the failed runs still name their manifests
		return nil
	}
	names = nil
	for _, h := range headers {
		if h.Project == rec.Project && h.Qualifier == rec.Qualifier {
			names = append(names, h.Manifest)
		}
	}
	return names
}
