package state

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

const (
	// HashKeyName is the Secret with the key for hashes of masked values.
	HashKeyName = "tazuna-hash-key"
	hashKeyData = "key"
	hashKeySize = 32
)

// ErrNoHashKey is returned if there is no hash key. If there was one before, the hashes made with
// it are useless now.
var ErrNoHashKey = errors.New(HashKeyName + " does not exist")

// HashKey returns the key for content hashes of masked kinds, which has 32 random bytes. With
// create it creates a missing key. Two runs that do so at once get the same key.
//
// Without create a missing key is ErrNoHashKey.
func (s *Store) HashKey(ctx context.Context, create bool) ([]byte, error) {
	u, err := s.Client.Get(ctx, secrets(), s.RecordNamespace.String(), HashKeyName)
	switch {
	case err == nil:
		return readHashKey(u)
	case !apierrors.IsNotFound(err):
		return nil, fmt.Errorf("reading the key for hashes of Secrets: %w", err)
	case !create:
		return nil, fmt.Errorf("%s %s/%w", secrets().GVK.Kind, s.RecordNamespace, ErrNoHashKey)
	}
	key := make([]byte, hashKeySize)
	if _, err := io.ReadFull(s.rand(), key); err != nil {
		return nil, fmt.Errorf("creating the key for hashes of Secrets: %w", err)
	}
	_, _, err = s.RecordNamespace.create(ctx, s.Client, secrets(), s.hashKeyBody(key))
	if apierrors.IsAlreadyExists(err) {
		u, err = s.Client.Get(ctx, secrets(), s.RecordNamespace.String(), HashKeyName)
		if err == nil {
			return readHashKey(u)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("creating the key for hashes of Secrets: %w", err)
	}
	return key, nil
}

// NewHasher returns the Hasher for a result of HashKey.
func NewHasher(key []byte, err error) mask.Hasher {
	return mask.Hasher{Key: key, IsKeyLost: errors.Is(err, ErrNoHashKey)}
}

// hashKeyBody returns an immutable Secret, since with another key every recorded Secret would count
// as modified.
func (s *Store) hashKeyBody(key []byte) map[string]any {
	return map[string]any{
		"apiVersion": "v1",
		"kind":       "Secret",
		"metadata":   map[string]any{"name": HashKeyName, "namespace": s.RecordNamespace.String()},
		"immutable":  true,
		"data":       map[string]any{hashKeyData: base64.StdEncoding.EncodeToString(key)},
	}
}

func readHashKey(u *unstructured.Unstructured) ([]byte, error) {
	text, _, _ := unstructured.NestedString(u.Object, "data", hashKeyData)
	key, err := base64.StdEncoding.DecodeString(text)
	if err != nil || len(key) != hashKeySize {
		return nil, fmt.Errorf("%s %s/%s: wanted 32 bytes under data key %q, found something else; delete the Secret to generate a new key. "+
			"Every recorded Secret then counts as modified once", secrets().GVK.Kind, u.GetNamespace(), HashKeyName, hashKeyData)
	}
	return key, nil
}
