package state

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

const (
	// minListedRecords is the number of records from which three lists are cheaper than single reads.
	minListedRecords = 4
	// maxListedShare limits the recorded manifests for each wanted one. A list also
	// returns the records of other users.
	maxListedShare = 4
)

// Reader finds and reads records. It reads each object once, so its answers don't change.
type Reader struct {
	store *Store
	// wanted has the manifests of ReadAhead. No record takes the name of another one.
	wanted sets.Set[string]
	// groups has the group of each name that was asked for.
	groups cluster.Cache[string, *group]

	listing    sync.Once
	headers    []Header
	listErr    error
	byManifest map[string][]Header
	// stored has the names of the headers.
	stored sets.Set[string]
}

// NewReader returns a Reader that has read nothing yet.
func (s *Store) NewReader() *Reader {
	return &Reader{store: s.At(s.RecordNamespace)}
}

// List returns the headers of all records in the cluster, sorted by manifest and environment.
func (r *Reader) List(ctx context.Context) ([]Header, error) {
	r.listing.Do(func() {
		r.headers, r.listErr = r.store.listHeaders(ctx)
		r.byManifest = map[string][]Header{}
		r.stored = sets.New[string]()
		for _, h := range r.headers {
			r.byManifest[h.Manifest] = append(r.byManifest[h.Manifest], h)
			r.stored.Insert(h.Name())
		}
	})
	return r.headers, r.listErr
}

// ListAhead starts List in the background.
func (r *Reader) ListAhead(ctx context.Context) {
	go r.List(ctx) //nolint:errcheck // the next call returns it
}

// Manifests returns the sorted names of all manifests with a record in the cluster.
func (r *Reader) Manifests(ctx context.Context) ([]string, error) {
	_, err := r.List(ctx)
	return slices.Sorted(maps.Keys(r.byManifest)), r.store.RecordNamespace.explain(err)
}

// Read does the same as [Store.Read].
func (r *Reader) Read(ctx context.Context, at Address) (*Record, error) {
	at.RecordNamespace = r.store.RecordNamespace
	g, err := r.readGroup(ctx, at.Name())
	switch {
	case apierrors.IsForbidden(err) && at.Qualifier != "":
		return nil, fmt.Errorf("%w\nfor environment %s of manifest %s, the user's Role in namespace %s needs these rules:\n%s",
			err, at.Qualifier, at.Manifest, at.RecordNamespace, at.FormatRoleRules())
	case err != nil:
		return nil, err
	case g.manifest != at.Manifest:
		g = newEmptyGroup(at)
	}
	return g.open(at), nil
}

func (r *Reader) readGroup(ctx context.Context, name string) (*group, error) {
	return r.groups.Get(name, func() (*group, error) { return r.store.readTogether(ctx, name) })
}

// readTogether reads the ConfigMaps and the bodies of a record in one round trip. A run may save in between. The bodies
// then lack a content hash of the ConfigMaps, and both are read again in their order.
func (s *Store) readTogether(ctx context.Context, name string) (*group, error) {
	if err := ValidateManifest(name); err != nil {
		return nil, err
	}
	early := readSecretsEarly(ctx, s.Client, s.RecordNamespace, []string{BodiesName(name)})
	defer early.discardUnused()
	store := s.At(s.RecordNamespace)
	store.Client = early
	g, _, _, err := store.read(ctx, name)
	if err != nil {
		return nil, err
	}
	if !g.mayHaveNewerBodies {
		return g, nil
	}
	if listed, isListed := s.Client.(listedClient); isListed {
		store.Client = listed.Client
	}
	g, _, _, err = store.read(ctx, name)
	return g, err
}

// ReadAhead prepares Find for many manifests with few requests. If the user may not list their objects,
// it reads them one by one, several at a time. It must not run at the same time as other methods.
func (r *Reader) ReadAhead(ctx context.Context, manifests []string, qualifier string) *Reader {
	r.wanted = r.wanted.Union(sets.New(manifests...))
	_, isListed := r.store.Client.(listedClient)
	if !isListed && r.isWorthListing(ctx) {
		r.store.Client = listRecords(ctx, r.store.Client)
	}
	_ = cluster.ForEach(manifests, func(_ int, name string) error { // Find returns the errors again
		if qualifier == "" { // the common case needs no list
			_, err := r.readGroup(ctx, name)
			return err
		}
		_, err := r.Find(ctx, name, qualifier)
		return err
	})
	return r
}

// isWorthListing reports whether lists of all records are cheaper than reading the wanted ones.
func (r *Reader) isWorthListing(ctx context.Context) bool {
	if len(r.wanted) < minListedRecords || r.store.RecordNamespace != "" { // such a namespace has other Secrets too
		return false
	}
	_, err := r.List(ctx)
	return err == nil && len(r.byManifest) <= len(r.wanted)*maxListedShare
}

// listedClient answers Get from lists of the records' namespace.
type listedClient struct {
	Client
	// objects has the listed objects by kind and name. It lacks the kinds that weren't listed.
	objects map[string]map[string]*unstructured.Unstructured
}

// listRecords lists the objects of all records. A failed list isn't an error, because the single reads
// then report the cause.
func listRecords(ctx context.Context, c Client) Client {
	listed := listedClient{Client: c, objects: map[string]map[string]*unstructured.Unstructured{}}
	var mu sync.Mutex
	_ = cluster.ForEach([]cluster.Mapping{configMaps(), secrets()}, func(_ int, m cluster.Mapping) error {
		options := cluster.ListOptions{Namespace: Namespace}
		if m.GVK == secrets().GVK {
			options.FieldSelector = "type!=" + HistoryType
		}
		items, err := c.List(ctx, m, options)
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		listed.objects[m.GVK.Kind] = map[string]*unstructured.Unstructured{}
		for _, u := range items {
			listed.objects[m.GVK.Kind][u.GetName()] = u
		}
		return nil
	})
	return listed
}

func (c listedClient) Get(
	ctx context.Context, m cluster.Mapping, namespace, name string,
) (*unstructured.Unstructured, error) {
	objects, listed := c.objects[m.GVK.Kind]
	switch {
	case !listed:
		return c.Client.Get(ctx, m, namespace, name)
	case objects[name] == nil:
		return nil, apierrors.NewNotFound(m.GVR.GroupResource(), name)
	}
	return objects[name], nil
}
