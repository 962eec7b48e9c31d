package release

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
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

// signedIndex gives access to that Secret.
type signedIndex struct {
	cluster   Cluster
	namespace string // if empty, there is no index and nothing is signed
}

// PrepareKey creates the signing key if it is missing. It returns an error if the
// controller lacks permissions that signing needs. Controllers that call it at the same
// time all get the same key.
func PrepareKey(ctx context.Context, c Cluster, namespace string) error {
	b := signedIndex{c, namespace}
	_, err := b.read(ctx)
	if apierrors.IsNotFound(err) {
		err = b.make(ctx)
	}
	if err == nil {
		_, err = c.Patch(ctx, secrets(), namespace, IndexName, types.MergePatchType, []byte("{}"), cluster.WriteOptions{DryRun: true})
	}
	if err != nil {
		return fmt.Errorf("signing key in Secret %s/%s: %w", namespace, IndexName, err)
	}
	return nil
}

// make creates a key, unless another controller has just done so.
func (b signedIndex) make(ctx context.Context) error {
	key := make([]byte, keySize)
	if _, err := rand.Read(key); err != nil {
		return err
	}
	_, err := b.cluster.Create(ctx, secrets(), map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": IndexName, "namespace": b.namespace},
		"data": map[string]any{keyData: base64.StdEncoding.EncodeToString(key)},
	}, cluster.WriteOptions{})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

// read returns the data of the index, including the key.
func (b signedIndex) read(ctx context.Context) (map[string][]byte, error) {
	secret, err := b.cluster.Get(ctx, secrets(), b.namespace, IndexName)
	if err != nil {
		return nil, err
	}
	return readSignedIndex(secret)
}

func readSignedIndex(secret *unstructured.Unstructured) (map[string][]byte, error) {
	texts, _, err := unstructured.NestedStringMap(secret.Object, "data")
	data := map[string][]byte{}
	for name, text := range texts {
		if data[name], err = base64.StdEncoding.DecodeString(text); err != nil {
			break
		}
	}
	if err != nil || len(data[keyData]) != keySize {
		return nil, fmt.Errorf("wanted %d bytes under %q, found something else: delete the Secret to create a new key", keySize, keyData)
	}
	return data, nil
}

// open returns the entry of a release. Without a key, it is empty.
func (b signedIndex) open(ctx context.Context, release string) (seal, error) {
	if b.namespace == "" {
		return seal{}, nil
	}
	data, err := b.read(ctx)
	if apierrors.IsNotFound(err) {
		return seal{}, nil // the Secret was deleted: signing starts again for all releases
	}
	if err == nil && data[release] == nil {
		return seal{key: data[keyData]}, nil
	}
	var known seal
	if err == nil {
		known, err = parseSeal(data[keyData], string(data[release]))
	}
	if err != nil {
		return seal{}, fmt.Errorf("read the entry of release %s in Secret %s/%s: %w", release, b.namespace, IndexName, err)
	}
	return known, nil
}

// begin assigns an epoch to a release that was never signed. It takes effect when enter
// stores it.
func (b signedIndex) begin(ctx context.Context, s seal) (seal, error) {
	if b.namespace == "" || s.signs() {
		return s, nil
	}
	if s.key == nil {
		if err := b.make(ctx); err != nil {
			return s, fmt.Errorf("create the signing key in Secret %s/%s: %w", b.namespace, IndexName, err)
		}
		data, err := b.read(ctx)
		if err != nil {
			return s, fmt.Errorf("read the signing key in Secret %s/%s: %w", b.namespace, IndexName, err)
		}
		s.key = data[keyData]
	}
	epoch := make([]byte, 8)
	if _, err := rand.Read(epoch); err != nil {
		return s, err
	}
	s.epoch = hex.EncodeToString(epoch)
	return s, nil
}

// enter stores the entry of a release.
func (b signedIndex) enter(ctx context.Context, release string, s seal) error {
	if !s.signs() {
		return nil
	}
	secret, err := b.patch(ctx, release, base64.StdEncoding.EncodeToString([]byte(s.entry())))
	if err != nil {
		return fmt.Errorf("add release %s to Secret %s/%s: %w", release, b.namespace, IndexName, err)
	}
	if data, err := readSignedIndex(secret); err != nil || string(data[keyData]) != string(s.key) {
		return errors.New("the signing key was replaced during the apply: the next attempt uses the new key")
	}
	return nil
}

// strike deletes the entry of a release.
func (b signedIndex) strike(ctx context.Context, release string, s seal) error {
	if !s.signs() {
		return nil
	}
	if _, err := b.patch(ctx, release, nil); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("remove release %s from Secret %s/%s: %w", release, b.namespace, IndexName, err)
	}
	return nil
}

// bookTurn lets this process send one patch at a time. The API server starts a patch over
// whenever another one lands first, so hundreds at once all time out.
var bookTurn = make(chan struct{}, 1)

func (b signedIndex) patch(ctx context.Context, release string, entry any) (*unstructured.Unstructured, error) {
	patch, err := json.Marshal(map[string]any{"data": map[string]any{release: entry}})
	if err != nil {
		return nil, err
	}
	select {
	case bookTurn <- struct{}{}:
		defer func() { <-bookTurn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return b.cluster.Patch(ctx, secrets(), b.namespace, IndexName, types.MergePatchType, patch, cluster.WriteOptions{})
}

// releases lists the releases that have an entry.
func (b signedIndex) releases(ctx context.Context) ([]Found, error) {
	if b.namespace == "" {
		return nil, nil
	}
	data, err := b.read(ctx)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list the signed releases in Secret %s/%s: %w", b.namespace, IndexName, err)
	}
	var out []Found
	for name, entry := range data {
		namespace, instance, ok := api.SplitInstanceName(name)
		if known, err := parseSeal(nil, string(entry)); ok && err == nil {
			out = append(out, Found{Namespace: namespace, Name: name, Instance: instance, Revision: known.number})
		}
	}
	return out, nil
}
