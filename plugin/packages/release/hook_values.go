package release

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// The values of hooks are stored in the Secret of a revision under hookValuesKey. They are
// encrypted, because users of the namespace must neither read nor choose them.
const (
	hookValuesKey      = "hook-values"
	maxHookValuesBytes = 128 << 10
)

// cipherFor returns the cipher for the values of one revision.
func (s seal) cipherFor(r *Revision) (cipher.AEAD, error) {
	key, err := hkdf.Key(sha256.New, s.key, []byte(s.epoch), fmt.Sprintf("%s %s %d", hookValuesKey, r.Name, r.Number), keySize)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// attachValues adds the values of hooks to the Secret of a revision. Without a key, it adds none.
func (s seal) attachValues(secret *unstructured.Unstructured, r *Revision) error {
	if !s.signs() || len(r.hookValues) == 0 {
		return nil
	}
	c, err := s.cipherFor(r)
	if err != nil {
		return err
	}
	return unstructured.SetNestedField(secret.Object, base64.StdEncoding.EncodeToString(c.Seal(nil, nil, r.hookValues, nil)), "data", hookValuesKey)
}

// Saved has the values of hooks, and the objects that were rendered with them.
type Saved struct {
	HookValues []byte
	Objects    []object.Object
}

// SavedValues returns Request.HookValues of the newest revision. It returns none if that revision
// has another package or version, or no values that this controller wrote.
func (s *Service) SavedValues(ctx context.Context, of Request) (Saved, error) {
	r, err := s.record(ctx, identity{of.Namespace, of.Instance, api.InstanceName(of.Namespace, of.Instance)})
	if err != nil {
		return Saved{}, err
	}
	last := latest(r.revisions)
	if last == nil || last.trust != proven {
		return Saved{}, nil
	}
	err = r.store.load(ctx, r.seal, last)
	switch {
	case errors.Is(err, errContent):
		return Saved{}, nil // the next upgrade reports this
	case err != nil:
		return Saved{}, err
	}
	text, _, _ := unstructured.NestedString(last.stored.Object, "data", hookValuesKey)
	if text == "" || last.Package != of.Package || last.Version != of.Version {
		return Saved{}, nil
	}
	c, err := r.seal.cipherFor(last)
	if err != nil {
		return Saved{}, err
	}
	sealed, _ := base64.StdEncoding.DecodeString(text) // Open refuses damaged data
	values, err := c.Open(nil, nil, sealed, nil)
	if err != nil {
		s.warn(r.id, []string{"the saved values of hooks were changed by another user, and are ignored"})
	}
	saved := Saved{HookValues: values, Objects: slices.Clone(last.Objects)}
	for _, h := range last.Hooks {
		saved.Objects = append(saved.Objects, h.Object)
	}
	return saved, nil
}
