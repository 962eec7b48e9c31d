package mask

import (
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// ErrNoHashKey reports that an object has secret values and the key for hashing them is
// unknown. It is then unknown whether the object has changed.
var ErrNoHashKey = errors.New("the key for hashing Secrets is unknown")

// Hasher computes content hashes. A content hash is the SHA-256 of the object's JSON,
// as lower-case hex, without status and the server's metadata. The order of keys
// doesn't matter.
type Hasher struct {
	// Key consists of 32 random bytes. Values of Secrets are hashed with it before they
	// are part of the content hash. It is empty if the key is lost or can't be read.
	Key []byte
	// IsKeyLost is set if the cluster is known to have no key. An object with secret values then counts as
	// modified. If the key only can't be read, it is unknown whether that object has changed.
	IsKeyLost bool
	// Hide selects further values that are hashed with the key, because the user's
	// rules mask them. It may be nil.
	Hide func(body map[string]any) []Rule
	// Secrets are values that are hashed with the key wherever they occur.
	Secrets *Secrets
	// Suspects selects values of which it is unknown whether they are secret. They are hashed like passwords. It may be nil.
	Suspects func(body map[string]any) []object.Path
	// skipsPasswords turns the password rule off.
	skipsPasswords bool
	// onlyRules computes the hash as in the oldest records. Secret sources and copies
	// of hidden values in annotations then enter the hash in clear.
	onlyRules bool
}

// Content returns the hash for the record. It differs from object.Hash in three ways: nulls
// of built-in kinds are left out, base64 fields are on one line, and secret values are
// replaced by their keyed hash (see Keyed). If there are secret values and no key, it
// returns ErrNoHashKey.
func (h Hasher) Content(body map[string]any) (string, error) {
	keyed, err := h.Keyed(withoutNulls(body))
	if err != nil {
		return "", err
	}
	return object.Hash(keyed)
}

// Matches reports whether stored is a hash of this content. stored may be the result of
// Content, or of object.Hash with or without nulls. "" is stored before an apply and never
// matches. The function returns ErrNoHashKey if the comparison needs the key.
func (h Hasher) Matches(body map[string]any, stored string) (bool, error) {
	if stored == "" {
		return false, nil
	}
	bare := withoutNulls(body)
	for _, candidate := range []map[string]any{body, bare} {
		sum, err := object.Hash(candidate)
		if err != nil || sum == stored {
			return err == nil, err
		}
	}
	if len(h.listHidingRules(body)) > 0 { // the record may be older than the rule that hides the value
		earlier := []Hasher{
			h.WithoutPasswords(),
			{Key: h.Key, onlyRules: true},
			{Key: h.Key, Hide: h.Hide, onlyRules: true},
			{Key: h.Key, Secrets: h.Secrets.onlyManifest()},
			{Key: h.Key, Hide: h.Hide, Secrets: h.Secrets.onlyManifest()},
		}
		for _, before := range earlier {
			sum, err := before.Content(body)
			if err == nil && sum == stored {
				return true, nil
			}
		}
	}
	sum, err := h.Content(body)
	return err == nil && sum == stored, err
}

// MatchesAt is Matches for a record that has hashes at exactly these paths, whichever rules have chosen them.
func (h Hasher) MatchesAt(body map[string]any, stored string, hidden []object.Path) bool {
	atPaths := Hasher{Key: h.Key, onlyRules: true, Hide: func(body map[string]any) []Rule { return HidePaths(object.RefOf(body), hidden) }}
	sum, err := atPaths.Content(body)
	return err == nil && sum == stored
}

// HashStored returns the content hash of a result of Keyed.
func HashStored(keyed map[string]any) (string, error) { return object.Hash(withoutNulls(keyed)) }

// withoutNulls removes nulls from built-in kinds. In a custom resource, a null may have
// a meaning, so it stays.
func withoutNulls(body map[string]any) map[string]any {
	if !kinds.IsBuiltIn(object.GVKOf(body).Group) || !object.HasScalar(body, func(v any) bool { return v == nil }) {
		return body
	}
	return object.DropNulls(body, nil)
}
