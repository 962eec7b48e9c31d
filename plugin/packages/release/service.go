package release

import (
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Cluster is the client that releases need. *cluster.Client implements it.
type Cluster interface {
	deletion.KindLister
	RefreshKindsInGroups(ctx context.Context, groups sets.Set[string]) ([]cluster.Mapping, error)
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	Kinds(ctx context.Context) (kinds []cluster.Mapping, complete bool, err error)
	InvalidateDiscovery()
	Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error)
	List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error)
	Collect(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) (cluster.Collection, error)
	Watch(ctx context.Context, m cluster.Mapping, namespace string, o cluster.ListOptions) (watch.Interface, error)
	Apply(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.ApplyOptions) (*unstructured.Unstructured, error)
	Patch(ctx context.Context, m cluster.Mapping, namespace, name string, kind types.PatchType, data []byte, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	Create(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	Update(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	Delete(ctx context.Context, m cluster.Mapping, namespace, name string, o cluster.DeleteOptions) error
	Remove(ctx context.Context, m cluster.Mapping, namespace, name string, o cluster.DeleteOptions) (deleted bool, err error)
	Schema(ctx context.Context, gvk schema.GroupVersionKind) (*openapi.Schema, error)
	SchemaVersion(ctx context.Context, gv schema.GroupVersion) (string, error)
	SupportsDryRun(ctx context.Context, gvk schema.GroupVersionKind) (bool, error)
	Context() cluster.ContextInfo
}

// Service manages the releases of all applications. It is safe for concurrent use with
// different releases. Don't change its fields after the first call.
type Service struct {
	Cluster Cluster
	// Clock defaults to the real clock.
	Clock clock.Clock
	// Limit is the timeout of one apply or uninstall. It defaults to DefaultLimit.
	Limit time.Duration
	// History is the number of revisions to keep, including failed ones. It defaults to
	// DefaultHistory.
	History int
	// Concurrency limits the parallel requests of one apply. It defaults to 16.
	Concurrency int
	// ProgressEvery is the minimum time between two calls of Request.Progress. It defaults
	// to DefaultProgressEvery.
	ProgressEvery time.Duration
	// RestoreEvery is the time between two checks for missing objects during an upgrade. It defaults to drift.Period.
	RestoreEvery time.Duration
	// Namespaces are searched for releases one by one, for a user without access to the
	// whole cluster. If empty, the whole cluster is searched.
	Namespaces []string
	// KeyNamespace is the controller's own namespace, with the Secret IndexName. Users with
	// write access to namespaces of applications must not have write access to it. If
	// empty, revisions aren't signed. Then a revision counts only for live objects that
	// have the annotations of the release.
	KeyNamespace string
	// IsDev marks new revisions as those of "packages dev". An upgrade then also looks for the effects of
	// its plan, which costs requests.
	IsDev bool
	// Warn receives warnings about objects that an uninstall leaves alone. An upgrade
	// returns its warnings in the Outcome. Warn may be nil.
	Warn func(release, text string)

	indexOnce sync.Once
	index     *signedIndex
}

// Defaults of Service.
const (
	DefaultLimit         = 30 * time.Minute
	DefaultHistory       = 10
	DefaultProgressEvery = 5 * time.Second
)

// fieldManager is the field manager of all applies.
const fieldManager = "tazuna-packages"

// ParseLimit parses a user's value for Service.Limit. It returns DefaultLimit if the value
// isn't a positive duration.
func ParseLimit(text string) time.Duration {
	d, err := time.ParseDuration(text)
	if err != nil || d <= 0 {
		return DefaultLimit
	}
	return d
}

func (s *Service) clock() clock.Clock {
	if s.Clock != nil {
		return s.Clock
	}
	return clock.RealClock{}
}

func (s *Service) limit() time.Duration {
	if s.Limit > 0 {
		return s.Limit
	}
	return DefaultLimit
}

func (s *Service) store() store {
	s.indexOnce.Do(func() {
		if s.index == nil {
			s.index = newSignedIndex(s.Cluster, s.KeyNamespace)
		}
	})
	return store{cluster: s.Cluster, clock: s.clock(), index: s.index}
}

func (s *Service) warn(id identity, warnings []string) {
	if s.Warn == nil {
		return
	}
	for _, text := range warnings {
		s.Warn(id.name, text)
	}
}

// Installed lists the releases of this controller in the cluster. It reads only metadata.
func (s *Service) Installed(ctx context.Context) ([]Found, error) {
	return s.store().listInstalled(ctx, s.Namespaces)
}

// Latest returns the newest revision of an application's release, as far as its labels
// describe it. It returns nil if there is no revision.
func (s *Service) Latest(ctx context.Context, namespace, instance string) (*Revision, error) {
	r, err := s.record(ctx, identity{namespace, instance, api.InstanceName(namespace, instance)})
	if err != nil {
		return nil, err
	}
	return latest(r.revisions), nil
}

// ListRevisions returns the readable revisions of an application, the oldest first.
func (s *Service) ListRevisions(ctx context.Context, namespace, instance string) ([]*Revision, error) {
	r, err := s.record(ctx, identity{namespace, instance, api.InstanceName(namespace, instance)})
	if err != nil {
		return nil, err
	}
	var all []*Revision
	for _, one := range r.revisions {
		if one.stored == nil {
			continue
		}
		if err := r.store.load(ctx, r.seal, one); err == nil {
			all = append(all, one)
		} else if !errors.Is(err, errContent) {
			return nil, err
		}
	}
	return all, nil
}

// FindInstalledVersion returns the version of a package that the release of an application has, or "".
func (s *Service) FindInstalledVersion(ctx context.Context, app *api.Application) (string, error) {
	all, err := s.ListRevisions(ctx, app.Namespace, app.Name)
	installed := findInstalled(all)
	if installed != nil && installed.Package == app.Spec.PackageName {
		return installed.Version, nil
	}
	return "", err
}
