package state

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Fields of the values in ConfigMap.data.
const (
	fieldContentHash   = "contentHash"
	fieldKey           = "key"
	fieldGitCommitHash = "gitCommitHash"
	fieldLastSyncedAt  = "lastSyncedAt"
)

// field is one field of a value.
type field struct{ name, value string }

// encodeEntry returns the value of an entry. It keeps fields of the replaced value that this
// version doesn't know.
func encodeEntry(k Key, hash, replaced string) string {
	fields := []field{{fieldContentHash, hash}}
	if isHashedDataKey(k.DataKey()) {
		fields = append(fields, field{fieldKey, k.String()})
	}
	return encodeValue(fields, replaced)
}

// parseEntry reads one data key and value in the record of a manifest. With an error it may still
// return the key of the damaged entry.
func parseEntry(manifest, dataKey, value string) (Key, string, error) {
	hashed := isHashedDataKey(dataKey)
	var k Key
	var err error
	if !hashed {
		k, err = parseDataKeyOf(manifest, dataKey)
		if err != nil {
			return Key{}, "", err
		}
		if hash, ok := plainHash(value); ok {
			return k, hash, nil
		}
	}
	fields, err := decodeValue(value)
	if err != nil {
		return k, "", err
	}
	if hashed {
		k, err = takeKey(manifest, dataKey, fields)
		if err != nil {
			return Key{}, "", err
		}
	}
	hash, err := takeHash(fields)
	if err == nil && len(fields) > 0 {
		err = fmt.Errorf("unknown fields: %s; a newer version wrote them",
			strings.Join(slices.Sorted(maps.Keys(fields)), ", "))
	}
	return k, hash, err
}

// plainHash quickly reads the form that nearly every value has.
func plainHash(value string) (string, bool) {
	hash, ok := strings.CutPrefix(value, `{"contentHash":"`)
	if !ok {
		return "", false
	}
	hash, ok = strings.CutSuffix(hash, `"}`)
	return hash, ok && (hash == "" || isHash(hash))
}

// takeHash removes the content hash from the fields and returns it.
func takeHash(fields map[string]json.RawMessage) (string, error) {
	hash, err := takeString(fields, fieldContentHash)
	if err != nil {
		return "", err
	}
	if hash != "" && !isHash(hash) {
		return "", errors.New("contentHash: wanted 64 lower-case hex digits or nothing")
	}
	return hash, nil
}

// takeKey removes the state key from the fields of a hashed entry. It must match the data key and
// the manifest.
func takeKey(manifest, dataKey string, fields map[string]json.RawMessage) (Key, error) {
	text, err := takeString(fields, fieldKey)
	if err != nil {
		return Key{}, err
	}
	k, err := ParseKey(text)
	switch {
	case err != nil:
		return Key{}, err
	case hashedDataKey(k) != dataKey:
		return Key{}, fmt.Errorf("the state key %q in the value doesn't match the hash in the data key", text)
	case k.Manifest != manifest:
		return Key{}, fmt.Errorf("it belongs to manifest %q, not to %q", k.Manifest, manifest)
	}
	return k, nil
}

// takeString removes a required field, which must be a string, and returns it.
func takeString(fields map[string]json.RawMessage, name string) (string, error) {
	raw, ok := fields[name]
	if !ok {
		return "", fmt.Errorf("the value has no field %s", name)
	}
	var s *string
	err := json.Unmarshal(raw, &s)
	if err != nil || s == nil {
		return "", fmt.Errorf("%s: wanted a string", name)
	}
	delete(fields, name)
	return *s, nil
}

// encodeMetadata returns the value of _metadata. It keeps unknown fields of the replaced value.
func encodeMetadata(m Metadata, replaced string) string {
	at := ""
	if !m.LastSyncedAt.IsZero() {
		at = m.LastSyncedAt.UTC().Format(time.RFC3339)
	}
	return encodeValue([]field{{fieldGitCommitHash, m.GitCommitHash}, {fieldLastSyncedAt, at}}, replaced)
}

// parseMetadata reads the value of _metadata. Its fields may be missing.
func parseMetadata(value string) (Metadata, error) {
	fields, err := decodeValue(value)
	if err != nil {
		return Metadata{}, err
	}
	m := Metadata{}
	if _, ok := fields[fieldGitCommitHash]; ok {
		m.GitCommitHash, err = takeString(fields, fieldGitCommitHash)
		if err != nil {
			return Metadata{}, err
		}
	}
	if _, ok := fields[fieldLastSyncedAt]; !ok {
		return m, nil
	}
	at, err := takeString(fields, fieldLastSyncedAt)
	if err != nil {
		return m, err
	}
	if at == "" {
		return m, nil
	}
	m.LastSyncedAt, err = time.Parse(time.RFC3339, at)
	if err != nil {
		return m, fmt.Errorf("%s: wanted a time like 2006-01-02T15:04:05Z", fieldLastSyncedAt)
	}
	return m, nil
}

// decodeValue reads a value as a JSON object. The error doesn't quote the value, which may be any
// text.
func decodeValue(value string) (map[string]json.RawMessage, error) {
	var fields map[string]json.RawMessage
	err := json.Unmarshal([]byte(value), &fields)
	if err != nil || fields == nil {
		return nil, errors.New("the value is not a JSON object")
	}
	return fields, nil
}

// encodeValue writes the fields in their order, then the other fields of the replaced value.
func encodeValue(fields []field, replaced string) string {
	var b bytes.Buffer
	b.WriteByte('{')
	others, _ := decodeValue(replaced) // an unreadable value has no fields to keep
	for i, f := range fields {
		if i > 0 {
			b.WriteByte(',')
		}
		writeJSON(&b, f.name)
		b.WriteByte(':')
		writeJSON(&b, f.value)
		delete(others, f.name)
	}
	for _, name := range slices.Sorted(maps.Keys(others)) {
		b.WriteByte(',')
		writeJSON(&b, name)
		b.WriteByte(':')
		b.Write(others[name])
	}
	b.WriteByte('}')
	return b.String()
}

// writeJSON writes a string as JSON. It doesn't escape for HTML, so that a text search finds names.
func writeJSON(b *bytes.Buffer, s string) {
	text, _ := object.EncodeJSON(s) // a string always encodes
	b.Write(text)
}
