package inspect

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// Source provides records and their histories: those of this tool, or the releases of Helm.
type Source interface {
	// Read may return a cached record, and ReadAgain sees later changes. The record may not exist.
	Read(ctx context.Context, at state.Address) (*state.Record, error)
	ReadAgain(ctx context.Context, at state.Address) (*state.Record, error)
	// ReadHistory returns all revisions. ReadRevisions returns at least those for Set.CompareRevisions.
	ReadHistory(ctx context.Context, at state.Address) (*history.History, error)
	ReadRevisions(ctx context.Context, at state.Address, number, against int) (*history.History, error)
	// ReadHistories is ReadHistory for several records side by side. It returns the result and the error of each.
	ReadHistories(ctx context.Context, all []state.Address) ([]*history.History, []error)

	// Hasher returns the hasher of a record. After an error, it has no key.
	Hasher(ctx context.Context, at state.Address) (mask.Hasher, error)
	// Secrets returns the secret values that the source has for records that were read. It may be nil.
	Secrets(all ...state.Address) *mask.Secrets

	// IsRunning reports whether an unfinished run may still be alive.
	IsRunning(ctx context.Context, at state.Address) bool
	// ListMarkers returns objects that change with each write of the records. Refresh reports other changes.
	ListMarkers(all []state.Address) []state.Entry
	Refresh(ctx context.Context) (hasChanged bool, err error)

	SuggestRemedies(rec *state.Record) facts.Remedies
	// SuggestRollback returns the step that undoes the releases since a revision, or "" if none is sure. created has
	// the objects that they are known to have created.
	SuggestRollback(ctx context.Context, rec *state.Record, revision int, created []object.Ref) (string, error)
	// DescribeRelease is nil unless a record that was read is a release of Helm.
	DescribeRelease(at state.Address) *facts.HelmRelease
}

// ownRecords is the Source for the records of this tool.
type ownRecords struct {
	*records.Lookup
	// readRecord also reports the state of a record to the user.
	readRecord func(context.Context, state.Address) (*state.Record, error)
	keys       cluster.Cache[state.RecordNamespace, []byte]
	histories  *historyCache
}

func (s *ownRecords) Read(ctx context.Context, at state.Address) (*state.Record, error) {
	return s.keepOwn(s.ReaderAt(at.RecordNamespace).Read(ctx, at))
}

func (s *ownRecords) ReadAgain(ctx context.Context, at state.Address) (*state.Record, error) {
	return s.keepOwn(s.Store.At(at.RecordNamespace).Read(ctx, at))
}

// keepOwn treats the record of another project as missing.
func (s *ownRecords) keepOwn(rec *state.Record, err error) (*state.Record, error) {
	if err == nil && s.Loaded.Project() != "" && s.IsOfOtherProject(rec.Header()) {
		return rec.AsMissing(), nil
	}
	return rec, err
}

func (s *ownRecords) ReadHistory(ctx context.Context, at state.Address) (*history.History, error) {
	return s.readWithHasher(ctx, at, mask.Hasher{})
}

func (s *ownRecords) ReadHistories(ctx context.Context, all []state.Address) ([]*history.History, []error) {
	found := make([]*state.Record, len(all))
	readErrs := make([]error, len(all))
	for i, at := range all { // the search has read them, and their warnings must keep their order
		found[i], readErrs[i] = s.readRecord(ctx, at)
	}
	histories := make([]*history.History, len(all))
	return histories, cluster.TryEachBounded(cluster.DefaultMaxRequests, found, func(i int, rec *state.Record) (err error) {
		if readErrs[i] != nil {
			return readErrs[i]
		}
		histories[i], err = s.readRecordHistory(ctx, rec, mask.Hasher{})
		return err
	})
}

func (s *ownRecords) ReadRevisions(ctx context.Context, at state.Address, _, _ int) (*history.History, error) {
	hasher, err := s.Hasher(ctx, at)
	if err != nil && !errors.Is(err, state.ErrNoHashKey) && !apierrors.IsForbidden(err) {
		return nil, err
	}
	return s.readWithHasher(ctx, at, hasher)
}

func (s *ownRecords) readWithHasher(ctx context.Context, at state.Address, hasher mask.Hasher) (*history.History, error) {
	rec, err := s.readRecord(ctx, at)
	if err != nil {
		return nil, err
	}
	return s.readRecordHistory(ctx, rec, hasher)
}

func (s *ownRecords) readRecordHistory(ctx context.Context, rec *state.Record, hasher mask.Hasher) (*history.History, error) {
	if !rec.Exists {
		return &history.History{Manifest: rec.Manifest}, nil
	}
	h, err := history.Read(ctx, s.Store.At(rec.RecordNamespace), rec, hasher)
	switch {
	case apierrors.IsForbidden(err):
		err = fmt.Errorf("%w\nthe user needs get for this Secret (%s). `%s` shows the last run without it",
			err, manual.RBAC, s.Commands().Plugin("state", "list"))
	case errors.Is(err, history.ErrDamaged):
		err = fmt.Errorf("%w\nthe next apply that changes an object starts a new history", err)
	}
	return h, err
}

func (s *ownRecords) Hasher(ctx context.Context, at state.Address) (mask.Hasher, error) {
	key, err := s.keys.Get(at.RecordNamespace, func() ([]byte, error) { return s.Store.At(at.RecordNamespace).HashKey(ctx, false) })
	return state.NewHasher(key, err), err
}

func (*ownRecords) Secrets(...state.Address) *mask.Secrets { return nil }

func (s *ownRecords) IsRunning(ctx context.Context, at state.Address) bool {
	return s.Store.At(at.RecordNamespace).IsRunning(ctx, at)
}

// ListMarkers returns the first ConfigMap of each record.
func (*ownRecords) ListMarkers(all []state.Address) (markers []state.Entry) {
	for _, at := range all {
		markers = append(markers, state.Entry{Key: state.Key{
			Manifest:  at.Manifest,
			Version:   "v1",
			Kind:      "ConfigMap",
			Namespace: at.RecordNamespace.String(),
			Name:      state.StateName(at.Name()),
		}})
	}
	return markers
}

func (*ownRecords) DescribeRelease(state.Address) *facts.HelmRelease { return nil }

func (*ownRecords) Refresh(context.Context) (bool, error) { return false, nil }

func (*ownRecords) SuggestRemedies(rec *state.Record) facts.Remedies {
	return facts.Remedies{ForMissing: "apply manifest " + rec.Manifest + " again. That creates it, if the files still contain it"}
}
