package state

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

const (
	// maxDataKey is the API server's limit for a key of ConfigMap.data, in bytes.
	maxDataKey = 253
	// hashedPrefix is the start of a data key that replaces one that is too long. The state key is
	// in the value.
	hashedPrefix = "_h"
	// metadataKey is the data key of the Metadata.
	metadataKey = "_metadata"
	// reservedPrefix is the start of every data key that isn't about an object.
	reservedPrefix = "_"
)

// DataKey returns the object's key in ConfigMap.data. It is the state key with "/" as "__" and
// every other byte outside [-.a-zA-Z0-9] as _x and two lower-case hex digits. A result of more than
// 253 bytes is replaced by _h and the SHA-256 of the state key.
func (k Key) DataKey() string {
	encoded := encodeDataKey(k.String())
	if len(encoded) <= maxDataKey {
		return encoded
	}
	return hashedDataKey(k)
}

// hashedDataKey returns the data key for a state key that is too long.
func hashedDataKey(k Key) string {
	sum := sha256.Sum256([]byte(k.String()))
	return hashedPrefix + hex.EncodeToString(sum[:])
}

// isHashedDataKey reports whether the state key is in the value.
func isHashedDataKey(s string) bool {
	digits, ok := strings.CutPrefix(s, hashedPrefix)
	return ok && isHash(digits)
}

// isHash reports whether s is a SHA-256 in lower-case hex.
func isHash(s string) bool {
	if len(s) != 2*sha256.Size {
		return false
	}
	for i := range len(s) {
		if !isHexDigit(s[i]) {
			return false
		}
	}
	return true
}

// parseDataKeyOf reads a data key in the record of a manifest, in the current encoding or in the
// older one that has only "__". Its errors don't repeat the key.
//
// The older encoding is ambiguous if a name contains "__", or "_x" and two hex digits. Only old
// manifest names can, since names in Kubernetes have no "_". The manifest name resolves that.
func parseDataKeyOf(manifest, s string) (Key, error) {
	k, err := ParseKey(decodeDataKey(s))
	if err == nil && k.Manifest == manifest {
		return k, nil
	}
	if rest, ok := strings.CutPrefix(s, manifest+"__"); ok {
		if old, oldErr := ParseKey("-/" + decodeDataKey(rest)); oldErr == nil {
			old.Manifest = manifest
			return old, nil
		}
	}
	switch {
	case err == nil:
		return Key{}, fmt.Errorf("it belongs to manifest %q, not to %q", k.Manifest, manifest)
	case strings.HasPrefix(s, reservedPrefix):
		return Key{}, errors.New("unknown data key; a newer version wrote it")
	default:
		return Key{}, err
	}
}

// encodeDataKey escapes a state key.
func encodeDataKey(s string) string {
	var b strings.Builder
	b.Grow(len(s) + 8)
	for i := range len(s) {
		c := s[i]
		switch {
		case c == '/':
			b.WriteString("__")
		case isPlain(c):
			b.WriteByte(c)
		default:
			b.WriteString("_x")
			b.WriteString(hex.EncodeToString([]byte{c}))
		}
	}
	return b.String()
}

// decodeDataKey is the inverse of encodeDataKey. An underscore that starts no escape stays as it
// is, as in the older encoding.
func decodeDataKey(s string) string {
	var b strings.Builder
	b.Grow(len(s))
	for i := 0; i < len(s); {
		rest := s[i:]
		switch {
		case strings.HasPrefix(rest, "__"):
			b.WriteByte('/')
			i += 2
		case isEscape(rest):
			c, _ := hex.DecodeString(rest[2:4])
			b.Write(c)
			i += 4
		default:
			b.WriteByte(s[i])
			i++
		}
	}
	return b.String()
}

// isEscape reports whether s starts with _x and two lower-case hex digits.
func isEscape(s string) bool {
	return len(s) >= 4 && s[0] == '_' && s[1] == 'x' && isHexDigit(s[2]) && isHexDigit(s[3])
}

// isHexDigit accepts lower case only. Both tools write only that, and so fewer old keys are
// ambiguous.
func isHexDigit(c byte) bool {
	return ('0' <= c && c <= '9') || ('a' <= c && c <= 'f')
}

// isPlain reports whether a byte needs no escape.
func isPlain(c byte) bool {
	return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z') || ('0' <= c && c <= '9') || c == '-' || c == '.'
}
