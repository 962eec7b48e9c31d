package release

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// IndexName is the Secret in the controller's namespace that holds the signing key and a
// short entry for every signed release.
const IndexName = "packages-releases"

// The key is stored under keyData. No release has that name, because release names contain
// a dot.
const (
	keyData = "key"
	keySize = 32
)

// maxIndexConflicts limits how often a patch is repeated because another process wrote the Secret.
const maxIndexConflicts = 10

// signedIndex gives access to that Secret. It reads the Secret once and then updates its copy with
// its own patches, so that the cost of a run doesn't depend on the number of releases. It notices
// changes of others at its next patch. It is safe for concurrent use.
type signedIndex struct {
	cluster   Cluster
	namespace string // if empty, there is no index and nothing is signed

	// turn lets this process send one request at a time. Concurrent patches would conflict.
	turn chan struct{}
	// version is the resourceVersion of data. Only the holder of turn uses it.
	version string

	mu sync.Mutex
	// data is the copy, including the key. It is nil if the Secret must be read.
	data map[string][]byte
}

func newSignedIndex(c Cluster, namespace string) *signedIndex {
	return &signedIndex{cluster: c, namespace: namespace, turn: make(chan struct{}, 1)}
}

// PrepareKey makes the service sign revisions with the key in a namespace, and creates the key if
// it is missing. If the controller lacks permissions that signing needs, it returns an error and
// changes nothing. Controllers that call it at the same time all get the same key. Call it before
// any other method.
func (s *Service) PrepareKey(ctx context.Context, namespace string) error {
	b := newSignedIndex(s.Cluster, namespace)
	_, err := b.ensureKey(ctx)
	if err == nil {
		_, err = s.Cluster.Patch(ctx, secrets(), namespace, IndexName, types.MergePatchType, []byte("{}"), cluster.WriteOptions{DryRun: true, MetadataOnly: true})
	}
	if err != nil {
		return fmt.Errorf("signing key in Secret %s/%s: %w", namespace, IndexName, err)
	}
	s.KeyNamespace = namespace
	s.index = b
	return nil
}

// ensureKey returns the key. It creates one, unless another controller has just done so.
func (b *signedIndex) ensureKey(ctx context.Context) ([]byte, error) {
	key, _, err := b.lookUp(ctx, "")
	if !apierrors.IsNotFound(err) {
		return key, err
	}
	key = make([]byte, keySize)
	if _, err := rand.Read(key); err != nil {
		return nil, err
	}
	_, err = b.cluster.Create(ctx, secrets(), map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": IndexName, "namespace": b.namespace},
		"data": map[string]any{keyData: base64.StdEncoding.EncodeToString(key)},
	}, cluster.WriteOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return nil, err
	}
	key, _, err = b.lookUp(ctx, "")
	return key, err
}

// withTurn calls work when no other request of this process is running.
func (b *signedIndex) withTurn(ctx context.Context, work func() error) error {
	select {
	case b.turn <- struct{}{}:
		defer func() { <-b.turn }()
		return work()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// view calls read with the copy, and reports whether there is one.
func (b *signedIndex) view(read func(data map[string][]byte)) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.data != nil {
		read(b.data)
	}
	return b.data != nil
}

func (b *signedIndex) replace(data map[string][]byte, version string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.data = data
	b.version = version
}

// read calls read with the copy. It waits for its turn only if the Secret must be read.
func (b *signedIndex) read(ctx context.Context, read func(data map[string][]byte)) error {
	if b.view(read) {
		return nil
	}
	return b.withTurn(ctx, func() error { return b.load(ctx, read) })
}

// load is read for the holder of the turn.
func (b *signedIndex) load(ctx context.Context, read func(data map[string][]byte)) error {
	if b.view(read) {
		return nil
	}
	secret, err := b.cluster.Get(ctx, secrets(), b.namespace, IndexName)
	if err != nil {
		return err
	}
	data, err := readSignedIndex(secret)
	if err == nil {
		b.replace(data, secret.GetResourceVersion())
		b.view(read)
	}
	return err
}

func readSignedIndex(secret *unstructured.Unstructured) (map[string][]byte, error) {
	texts, _, err := unstructured.NestedStringMap(secret.Object, "data")
	data := map[string][]byte{}
	for name, text := range texts {
		data[name], err = base64.StdEncoding.DecodeString(text)
		if err != nil {
			break
		}
	}
	if err != nil || len(data[keyData]) != keySize {
		return nil, fmt.Errorf("wanted %d bytes under %q, found something else: delete the Secret to create a new key",
			keySize, keyData)
	}
	return data, nil
}

func (b *signedIndex) lookUp(ctx context.Context, release string) (key, entry []byte, err error) {
	err = b.read(ctx, func(data map[string][]byte) {
		key = data[keyData]
		entry = data[release]
	})
	return key, entry, err
}

// open returns the entry of a release. Without a key, it is empty.
func (b *signedIndex) open(ctx context.Context, release string) (seal, error) {
	if b.namespace == "" {
		return seal{}, nil
	}
	key, entry, err := b.lookUp(ctx, release)
	if apierrors.IsNotFound(err) {
		return seal{}, nil // the Secret was deleted: signing starts again for all releases
	}
	known := seal{key: key}
	if err == nil && entry != nil {
		known, err = parseSeal(key, string(entry))
	}
	if err != nil {
		return seal{}, fmt.Errorf("read the entry of release %s in Secret %s/%s: %w",
			release, b.namespace, IndexName, err)
	}
	return known, nil
}

// assignEpoch assigns an epoch to a release that was never signed. It takes effect when enter
// stores it.
func (b *signedIndex) assignEpoch(ctx context.Context, s seal) (_ seal, err error) {
	if b.namespace == "" || s.signs() {
		return s, nil
	}
	s.key, err = b.ensureKey(ctx)
	if err != nil {
		return s, fmt.Errorf("create the signing key in Secret %s/%s: %w", b.namespace, IndexName, err)
	}
	epoch := make([]byte, 8)
	if _, err := rand.Read(epoch); err != nil {
		return s, err
	}
	s.epoch = hex.EncodeToString(epoch)
	return s, nil
}

// setEntry replaces the entry of a release. before is the result of open or of the last enter.
func (b *signedIndex) setEntry(ctx context.Context, release string, before, s seal) error {
	if !s.signs() {
		return nil
	}
	before.key = s.key
	if err := b.set(ctx, release, before, []byte(s.entry())); err != nil {
		return fmt.Errorf("add release %s to Secret %s/%s: %w", release, b.namespace, IndexName, err)
	}
	return nil
}

// deleteEntry deletes the entry of a release.
func (b *signedIndex) deleteEntry(ctx context.Context, release string, s seal) error {
	if !s.signs() {
		return nil
	}
	err := b.set(ctx, release, s, nil)
	if err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("remove release %s from Secret %s/%s: %w", release, b.namespace, IndexName, err)
	}
	return nil
}

// set writes an entry, or deletes it if it is nil. It refuses if the key or the entry differs from
// before, because the run has then judged the revisions by outdated data.
func (b *signedIndex) set(ctx context.Context, release string, before seal, entry []byte) error {
	return b.withTurn(ctx, func() (err error) {
		for range maxIndexConflicts {
			var key, stored []byte
			if err := b.load(ctx, func(data map[string][]byte) {
				key = data[keyData]
				stored = data[release]
			}); err != nil {
				return err
			}
			switch {
			case !bytes.Equal(key, before.key):
				return errors.New("the signing key was replaced during the apply: the next attempt uses the new key")
			case bytes.Equal(stored, entry):
				return nil
			case stored != nil && string(stored) != before.entry():
				return errTaken
			}
			err = b.patch(ctx, release, entry)
			if !apierrors.IsConflict(err) {
				break
			}
		}
		return err
	})
}

// patch writes an entry if the Secret still matches the copy. After an error, the Secret is read again.
func (b *signedIndex) patch(ctx context.Context, release string, entry []byte) error {
	patch, err := json.Marshal(map[string]any{
		// managedFields would name every release, in the Secret and in the answer. [{}] clears them.
		"metadata": map[string]any{"resourceVersion": b.version, "managedFields": []any{map[string]any{}}},
		"data":     map[string][]byte{release: entry},
	})
	if err != nil {
		return err
	}
	written, err := b.cluster.Patch(ctx, secrets(), b.namespace, IndexName, types.MergePatchType, patch, cluster.WriteOptions{MetadataOnly: true})
	if err != nil {
		b.replace(nil, "")
		return err
	}
	b.version = written.GetResourceVersion()
	b.view(func(data map[string][]byte) {
		data[release] = entry
		if entry == nil {
			delete(data, release)
		}
	})
	return nil
}

// releases lists the releases that have an entry.
func (b *signedIndex) releases(ctx context.Context) ([]Found, error) {
	if b.namespace == "" {
		return nil, nil
	}
	var out []Found
	err := b.read(ctx, func(data map[string][]byte) {
		for name, entry := range data {
			namespace, instance, ok := api.SplitInstanceName(name)
			known, err := parseSeal(nil, string(entry))
			if ok && err == nil {
				out = append(out, Found{Namespace: namespace, Name: name, Instance: instance, Revision: known.number})
			}
		}
	})
	if err != nil && !apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("list the signed releases in Secret %s/%s: %w", b.namespace, IndexName, err)
	}
	return out, nil
}
