package state

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Since its version 1.0.0, the original tool writes schema 2: keys have no API version, entries have a liveHash, and the
// hashes of Secrets have a key of its own. It converts the earlier schema, which this package writes.

const (
	fieldSchemaVersion = "schemaVersion"
	originalSchema     = 2
)

// convertOriginal gives the first shard of a record our schema. The cluster only gets that with the next write.
func (s *Store) convertOriginal(ctx context.Context, manifest string, first *shard) error {
	metadata, _ := decodeValue(first.data[metadataKey]) // newRecord reports a damaged one
	raw, hasVersion := metadata[fieldSchemaVersion]
	if !hasVersion {
		return nil
	}
	version := 0
	if err := json.Unmarshal(raw, &version); err != nil || version > originalSchema {
		return fmt.Errorf("reading the record of manifest %q: ConfigMap %s/%s has a %s above %d: "+
			"a newer version of the original tazuna wrote it, so go on with that tool",
			manifest, s.RecordNamespace, first.name, fieldSchemaVersion, originalSchema)
	}
	if version < originalSchema {
		return nil
	}
	delete(metadata, fieldSchemaVersion)
	rest, err := json.Marshal(metadata)
	if err != nil {
		return fmt.Errorf("reading the record of manifest %q: %w", manifest, err)
	}
	first.put(metadataKey, string(rest))
	for _, dataKey := range slices.Sorted(maps.Keys(first.data)) {
		s.convertEntry(ctx, first, dataKey)
	}
	first.dirty = false
	return nil
}

// convertEntry leaves an entry alone if it is damaged, or if its key has an API version.
func (s *Store) convertEntry(ctx context.Context, sh *shard, dataKey string) {
	const kindPosition = 2
	parts := strings.Split(decodeDataKey(dataKey), "/")
	var value struct {
		ContentHash string `json:"contentHash"`
	}
	hasKind := len(parts) > kindPosition && strings.IndexFunc(parts[kindPosition], unicode.IsUpper) == 0
	if !hasKind || json.Unmarshal([]byte(sh.data[dataKey]), &value) != nil {
		return
	}
	k, err := ParseKey(strings.Join(slices.Insert(parts, kindPosition, "v1"), "/"))
	if err != nil {
		return
	}
	// The version only helps to read the object, and a kind may no longer be served.
	if m, err := s.FindMapping(ctx, schema.GroupKind{Group: k.Group, Kind: k.Kind}, ""); err == nil {
		k.Version = m.GVK.Version
	}
	hash := value.ContentHash
	if hash != "" && !isHash(hash) { // no content matches this, but it still says that the object was applied
		sum := sha256.Sum256([]byte(hash))
		hash = hex.EncodeToString(sum[:])
	}
	sh.remove(dataKey)
	if _, isOurs := sh.data[k.DataKey()]; !isOurs {
		sh.put(k.DataKey(), encodeEntry(k, hash, ""))
	}
}
