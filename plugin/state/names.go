package state

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const (
	// Namespace is the default RecordNamespace of the objects of this package.
	Namespace = "tazuna"

	statePrefix = "tazuna-state-"
	bodyPrefix  = "tazuna-record-"
	lockPrefix  = "tazuna-lock-"

	historyPrefix = "tazuna-history-"
	// HistoryType is the type of the Secrets of package history.
	HistoryType = "tazuna.pepabo.com/history"

	secretHistoryPrefix = "tazuna-secret-history-" //nolint:gosec // a name, not a credential

	// maxDerived leaves room for a shard's suffix below the API server's 253.
	maxDerived = 240
	// keptOfLongName is the length to which a long manifest name is cut.
	keptOfLongName = 180
	// digitsOfLongName is the number of hex digits of its SHA-256 that make it unique.
	digitsOfLongName = 16
	// maxObjectName is the API server's limit for names.
	maxObjectName = 253
)

// ValidateManifest refuses a manifest name that can't be part of an object's name. Allowed are
// lower-case letters, digits and "-", with a letter or digit at start and end. A dot would name a
// shard of another manifest.
func ValidateManifest(name string) error {
	strange := strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-")
	if name != "" && strange == "" && name[0] != '-' && name[len(name)-1] != '-' {
		return nil
	}
	return fmt.Errorf("manifest name %q: wanted lower-case letters, digits and \"-\", "+
		"beginning and ending with a letter or digit", name)
}

// StateName returns the name of the first ConfigMap of a manifest's record.
func StateName(manifest string) string { return derivedName(statePrefix, manifest) }

// BodiesName returns the name of the Secret with the last-applied bodies.
func BodiesName(manifest string) string { return derivedName(bodyPrefix, manifest) }

// HistoryName returns the name of the Secret with the revisions.
func HistoryName(manifest string) string { return derivedName(historyPrefix, manifest) }

// SecretHistoryName returns the name of the Secrets with earlier secret values. They are in the namespaces of the objects.
func SecretHistoryName(manifest string) string { return derivedName(secretHistoryPrefix, manifest) }

// IsSecretHistory reports whether an object has such a name.
func IsSecretHistory(ref object.Ref) bool {
	return ref.GroupKind() == kinds.Secret && strings.HasPrefix(ref.Name, secretHistoryPrefix)
}

// LockName returns the name of the Lease.
func LockName(manifest string) string { return derivedName(lockPrefix, manifest) }

// derivedName returns prefix + manifest. A result that is too long is cut and made unique by a
// hash. The full name is in AnnotationManifest.
func derivedName(prefix, manifest string) string {
	if len(prefix)+len(manifest) <= maxDerived {
		return prefix + manifest
	}
	sum := sha256.Sum256([]byte(manifest))
	return prefix + manifest[:keptOfLongName] + "-" + hex.EncodeToString(sum[:])[:digitsOfLongName]
}

// originalName returns the name that the original tool uses for the ConfigMap, which it doesn't
// cut. It is empty if it equals the result of StateName, or if the API server refuses it.
func originalName(manifest string) string {
	name := statePrefix + manifest
	if name == StateName(manifest) || len(name) > maxObjectName {
		return ""
	}
	return name
}

// shardName returns the name of shard i. Shard 0 has the plain name.
func shardName(base string, i int) string {
	if i == 0 {
		return base
	}
	return base + "." + strconv.Itoa(i)
}

// splitShardName is the inverse of shardName. Manifest names have no dot.
func splitShardName(name string) (base string, shard int, ok bool) {
	base, suffix, found := strings.Cut(name, ".")
	if !found {
		return name, 0, true
	}
	n, err := strconv.Atoi(suffix)
	if err != nil || n < 1 || strconv.Itoa(n) != suffix {
		return name, 0, false
	}
	return base, n, true
}

// IsReserved reports whether an object has the name of a part of a record. It ignores the namespace.
func IsReserved(ref object.Ref) bool {
	switch (object.Ref{Group: ref.Group, Kind: ref.Kind}) {
	case object.Ref{Kind: "ConfigMap"}:
		return strings.HasPrefix(ref.Name, StateName(""))
	case object.Ref{Kind: "Secret"}:
		return strings.HasPrefix(ref.Name, BodiesName("")) ||
			strings.HasPrefix(ref.Name, HistoryName("")) ||
			ref.Name == HashKeyName ||
			IsSecretHistory(ref)
	case object.Ref{Group: "coordination.k8s.io", Kind: "Lease"}:
		return strings.HasPrefix(ref.Name, LockName(""))
	default:
		return false
	}
}
