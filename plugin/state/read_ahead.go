package state

import (
	"context"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

const (
	// minListedRecords is the number of records from which three lists are cheaper than single reads.
	minListedRecords = 4
	// maxListedShare limits the ConfigMaps in the namespace for each wanted record. A list also
	// returns the records of other users.
	maxListedShare = 4
	// maxParallelReads limits the records that are read at the same time.
	maxParallelReads = 16
)

// Reader returns records that were read ahead. It isn't safe for concurrent use.
type Reader struct {
	store *Store
	ahead map[string]*readResult
}

type readResult struct {
	record *Record
	err    error
}

// ReadAhead reads many records with few requests. If the user may not list their objects, it reads
// them one by one, several at a time.
func (s *Store) ReadAhead(ctx context.Context, manifests []string) *Reader {
	r := &Reader{store: s, ahead: map[string]*readResult{}}
	for _, name := range manifests {
		r.ahead[name] = &readResult{}
	}
	listed := &Store{Client: listRecords(ctx, s.Client, len(r.ahead)), LazyBodies: s.LazyBodies}
	var reads errgroup.Group
	reads.SetLimit(maxParallelReads)
	for name, result := range r.ahead {
		reads.Go(func() error {
			result.record, result.err = listed.Read(ctx, name)
			return nil
		})
	}
	_ = reads.Wait() // Read returns the errors
	return r
}

// Read does the same as [Store.Read]. Only the first call for a manifest returns the record that was
// read ahead.
func (r *Reader) Read(ctx context.Context, manifest string) (*Record, error) {
	result := r.ahead[manifest]
	if result == nil {
		return r.store.Read(ctx, manifest)
	}
	delete(r.ahead, manifest)
	return result.record, result.err
}

// listedClient answers Get from lists of the records' namespace.
type listedClient struct {
	Client
	// objects has the listed objects by kind and name. It lacks the kinds that weren't listed.
	objects map[string]map[string]*unstructured.Unstructured
}

// listRecords lists the objects of all records if that is cheaper than reading the wanted ones. A
// failed list isn't an error, because the single reads then report the cause.
func listRecords(ctx context.Context, c Client, wanted int) Client {
	if wanted < minListedRecords {
		return c
	}
	all, err := c.List(ctx, configMaps(), cluster.ListOptions{Namespace: Namespace, MetadataOnly: true})
	if err != nil || len(all) > wanted*maxListedShare {
		return c
	}
	listed := listedClient{Client: c, objects: map[string]map[string]*unstructured.Unstructured{}}
	for _, m := range []cluster.Mapping{configMaps(), secrets()} { // in the order of a single read
		options := cluster.ListOptions{Namespace: Namespace}
		if m.GVK == secrets().GVK {
			options.FieldSelector = "type!=" + HistoryType
		}
		items, err := c.List(ctx, m, options)
		if err != nil {
			continue
		}
		listed.objects[m.GVK.Kind] = map[string]*unstructured.Unstructured{}
		for _, u := range items {
			listed.objects[m.GVK.Kind][u.GetName()] = u
		}
	}
	return listed
}

func (c listedClient) Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error) {
	objects, listed := c.objects[m.GVK.Kind]
	switch {
	case !listed:
		return c.Client.Get(ctx, m, namespace, name)
	case objects[name] == nil:
		return nil, apierrors.NewNotFound(m.GVR.GroupResource(), name)
	}
	return objects[name], nil
}
