package state

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Entry is the part of a record about one object.
type Entry struct {
	// Key names the object as it was applied last, API version included.
	Key Key
	// ContentHash is the hash of the object in its last successful apply. It is empty if an apply
	// was started and its end isn't known.
	ContentHash string
	// FoundByLabel says that only the object's label shows that it belongs to the record. No apply
	// has confirmed it.
	FoundByLabel bool

	// The other fields come from the bodies. They are empty if the bodies are lost, forbidden or
	// older than ContentHash.

	// Body is the last-applied object, with masked values as HMACs. It is nil if it isn't known, or
	// if the Store leaves bodies packed: use LastApplied then. It is shared, so copy it before a
	// change.
	Body map[string]any
	// Hidden are the paths of values that a rule of the user masked in that apply. They are HMACs
	// in Body, and the live values must not be shown.
	Hidden []object.Path
	// Outlines describe those of Hidden that only the password rule hides. They are optional in format 5.
	Outlines mask.Outlines
	// Secrecy tells whether Hidden is complete. MaskRules combines both.
	Secrecy Secrecy
	// packed is the body as JSON, if it isn't decoded.
	packed []byte
	// UID and ResourceVersion are from the server's answer to that apply.
	UID, ResourceVersion string
	// InputKey is a fingerprint that lets a later run prove that the object is unchanged.
	InputKey string
	// Order is the position of the object in that apply. Deletions go in the reverse order.
	Order int
	// environments and owner are only set while the bodies are read or written, see bodyEntry.
	environments []string
	owner        *string
	// Awaited says that the run ended while it waited for the object to become ready.
	Awaited bool
	// JobEnd is only set for a Job with a TTL. It is empty if no run has waited for the Job. It is optional
	// in format 5.
	JobEnd readiness.JobEnd
	// IsLeft is set for a Job of a revision that a rollback has undone. RanBefore is the content hash of the Job that has
	// run in the restored revision. Both are optional in format 5.
	IsLeft    bool
	RanBefore string
	// Admitted has the fields that the server stored with another value than was sent. Formats 1 and 2
	// have none.
	Admitted []Admitted
	// KeyChanges tell which containers have old values. They are optional in format 5.
	KeyChanges KeyChanges
}

// Admitted is a field that a webhook, a policy or the server itself rewrote during an apply. It has no
// value, because that may be secret.
type Admitted struct {
	Path string `json:"path"`
	// OnCreate is set if that apply created the object. Removed is set if the field wasn't stored.
	OnCreate bool `json:"onCreate,omitempty"`
	Removed  bool `json:"removed,omitempty"`
}

// LastApplied returns Body and decodes it if necessary; nil if it isn't known.
func (e Entry) LastApplied() map[string]any {
	if e.Body != nil || e.packed == nil {
		return e.Body
	}
	body, err := object.DecodeJSON(e.packed)
	if err != nil {
		return nil // damaged: it counts as lost
	}
	return body
}

// WithPackedBody returns the entry with a body as JSON, which LastApplied decodes on demand.
func (e Entry) WithPackedBody(text []byte) Entry {
	e.Body = nil
	e.packed = text
	return e
}

// HasBody reports whether the last-applied object is known.
func (e Entry) HasBody() bool { return e.Body != nil || e.packed != nil }

// Metadata has the time and the commit of the manifest's last sync. Zero values mean unknown.
type Metadata struct {
	GitCommitHash string
	LastSyncedAt  time.Time
}

// DamagedEntry is a part of the record that this version can't read. It is kept as it is. While
// there is one, the record must not be used to delete objects.
type DamagedEntry struct {
	// ConfigMap and DataKey are its position. DataKey is empty if a ConfigMap of the record is
	// missing.
	ConfigMap, DataKey string
	RecordNamespace    RecordNamespace
	// Key is the object that the entry seems to be about; zero if that isn't known either.
	Key Key
	// Reason describes the damage.
	Reason string
}

// String returns position and reason.
func (d DamagedEntry) String() string {
	if d.DataKey == "" {
		return fmt.Sprintf("ConfigMap %s/%s: %s", d.RecordNamespace, d.ConfigMap, d.Reason)
	}
	return fmt.Sprintf("ConfigMap %s/%s, key %s: %s", d.RecordNamespace, d.ConfigMap, d.DataKey, d.Reason)
}

// hasDetails reports whether the bodies had the entry.
func (e Entry) hasDetails() bool { return e.UID != "" || e.HasBody() || e.RanBefore != "" }

// sortEntries sorts by state key, and keeps the order of equal keys.
func sortEntries(entries []Entry) {
	texts := make(map[Key]string, len(entries))
	for _, e := range entries {
		texts[e.Key] = e.Key.String()
	}
	slices.SortStableFunc(entries, func(a, b Entry) int { return cmp.Compare(texts[a.Key], texts[b.Key]) })
}

func collectNamespaces(entries []Entry) sets.Set[string] {
	names := sets.New[string]()
	for _, e := range entries {
		names.Insert(e.Key.Namespace)
	}
	return names.Delete("")
}
