package helmrecords

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

const (
	// maxIndexAge limits the lists of a command that keeps running.
	maxIndexAge = 2 * time.Second
	// maxConcurrentReads also limits the memory for unpacking revisions, which the client's limiter doesn't.
	maxConcurrentReads = 16
)

// Options select releases.
type Options struct {
	Client *cluster.Client
	Host   *host.Host
	// Namespace and Names are empty to select all.
	Namespace string
	Names     []string
}

// Source reads releases. It implements inspect.Source, and isn't safe for concurrent use.
type Source struct {
	Options
	index    storage.Index
	listedAt time.Time
	hashKey  []byte
	// records has the records by their newest revision.
	records cluster.Cache[storage.Header, builtRecord]
	// returned has the records that Read has returned.
	returned map[state.Address]builtRecord
	// LacksSecrets is set if the user may only list the releases in ConfigMaps.
	LacksSecrets bool
}

// Open lists the releases.
func Open(ctx context.Context, o Options) (*Source, error) {
	s := &Source{Options: o, hashKey: []byte(rand.Text()), returned: map[state.Address]builtRecord{}}
	_, err := s.Refresh(ctx)
	return s, err
}

// Refresh lists the releases again, unless it has just done so. It reports whether one has changed.
func (s *Source) Refresh(ctx context.Context) (bool, error) {
	if s.index != nil && s.Host.Clock.Since(s.listedAt) < maxIndexAge {
		return false, nil
	}
	index, err := storage.ReadIndex(ctx, s.Client, s.Namespace, s.Names...)
	s.LacksSecrets = err != nil && len(index) > 0
	if err != nil && !s.LacksSecrets {
		return false, fmt.Errorf("list Helm's releases: %w", err)
	}
	hasChanged := !maps.EqualFunc(index, s.index, slices.Equal)
	s.index = index
	s.listedAt = s.Host.Clock.Now()
	return hasChanged, nil
}

// List returns the addresses of the releases, sorted.
func (s *Source) List() (all []state.Address) {
	for _, key := range s.index.Keys() {
		all = append(all, state.Address{Manifest: key.Name, Qualifier: key.Namespace})
	}
	return all
}

// IsInstalled is false for a release that only has a history.
func (s *Source) IsInstalled(at state.Address) bool {
	headers := s.findHeaders(at)
	return len(headers) > 0 && !headers[len(headers)-1].IsUninstalled()
}

func (s *Source) findHeaders(at state.Address) []storage.Header {
	return s.index[helm.Key{Name: at.Manifest, Namespace: at.Qualifier}]
}

// ReadAhead reads releases concurrently. It returns the error of each.
func (s *Source) ReadAhead(ctx context.Context, all []state.Address) []error {
	return cluster.MapBounded(maxConcurrentReads, all, func(at state.Address) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		_, err := s.findRecord(ctx, at)
		return err
	})
}

// Read returns a release as a record.
func (s *Source) Read(ctx context.Context, at state.Address) (*state.Record, error) {
	built, err := s.findRecord(ctx, at)
	if err != nil {
		s.records = cluster.Cache[storage.Header, builtRecord]{} // a watch tries again
		return nil, err
	}
	s.returned[at] = built
	return built.record, nil
}

// ReadAgain is Read for a release that may have a new revision.
func (s *Source) ReadAgain(ctx context.Context, at state.Address) (*state.Record, error) {
	if _, err := s.Refresh(ctx); err != nil {
		return nil, err
	}
	return s.Read(ctx, at)
}

func (s *Source) findRecord(ctx context.Context, at state.Address) (builtRecord, error) {
	if !s.IsInstalled(at) {
		return builtRecord{record: &state.Record{Manifest: at.Manifest, Qualifier: at.Qualifier}}, nil
	}
	headers := s.findHeaders(at)
	return s.records.Get(headers[len(headers)-1], func() (builtRecord, error) { return s.buildRecord(ctx, headers) })
}

func (s *Source) readRevision(ctx context.Context, h storage.Header) (storage.Release, error) {
	release, err := storage.ReadRevision(ctx, s.Client, h)
	if err == nil {
		release.Objects, err = inventory.PlaceObjects(ctx, s.Client, release.Namespace, release.Objects)
	}
	if err != nil {
		return release, fmt.Errorf("revision %d of Helm's release %s in namespace %s can't be read: %w", h.Revision, h.Name, h.Namespace, err)
	}
	return release, nil
}

// Hasher returns the hasher of all records.
func (s *Source) Hasher(context.Context, state.Address) (mask.Hasher, error) {
	return mask.Hasher{Key: s.hashKey}, nil
}

// Secrets returns the secret values of records that Read has returned.
func (s *Source) Secrets(all ...state.Address) *mask.Secrets {
	var found []*mask.Secrets
	for _, at := range all {
		found = append(found, s.returned[at].secrets)
	}
	return mask.Join(found)
}

// DescribeRelease returns Helm's own report on a release that Read has returned.
func (s *Source) DescribeRelease(at state.Address) *facts.HelmRelease { return s.returned[at].release }

// IsRunning is always true, since Helm has no lock that shows a killed run.
func (*Source) IsRunning(context.Context, state.Address) bool { return true }

// ListMarkers returns nothing. A watch of Helm's Secrets would transfer all revisions.
func (*Source) ListMarkers([]state.Address) []state.Entry { return nil }
