package saved

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// ErrNoKey is returned if a plan has secret values and there is no key for their digests. The error
// names the object.
var ErrNoKey = errors.New("it has secret values, which could be guessed from a digest without a key")

// Digester computes the digests of a plan.
type Digester struct {
	// Key is the key of the digests, see NewKey. If it is empty, they are plain hashes.
	Key []byte
	// Masker defines which values are secret. It hides them even if its Show is set.
	Masker mask.Masker
}

// NewKey derives a key from a secret. Other hashes with this secret use another key, so a saved
// plan reveals nothing about them.
func NewKey(secret []byte) []byte {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte("tazuna saved plan"))
	return mac.Sum(nil)
}

// digest returns the digest of these values, which must support JSON. It returns ErrNoKey if one of
// them is an object with secret values and there is no key.
func (d Digester) digest(values ...any) (string, error) {
	for _, v := range values {
		body, ok := v.(map[string]any)
		if ok && len(d.Key) == 0 && d.hasSecrets(body) {
			return "", ErrNoKey
		}
	}
	data, err := object.EncodeJSON(values)
	if err != nil {
		return "", fmt.Errorf("digest: %w", err)
	}
	if len(d.Key) == 0 {
		sum := sha256.Sum256(data)
		return hex.EncodeToString(sum[:]), nil
	}
	mac := hmac.New(sha256.New, d.Key)
	mac.Write(data)
	return hex.EncodeToString(mac.Sum(nil)), nil
}

// hasSecrets reports whether an object has masked values. An object without a kind counts as secret,
// since the masker treats it like a Secret.
func (d Digester) hasSecrets(body map[string]any) bool {
	if len(body) == 0 {
		return false
	}
	masker := d.Masker.WithoutRandomTexts() // they can't be guessed
	masker.Show = false
	return masker.HasRuleFor(body) || !object.Equal(masker.One(body), body)
}
