package outdated

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// afterAllStarts is the time of a write that is only planned.
var afterAllStarts = time.Unix(1<<40, 0)

// Write has the keys of a ConfigMap or Secret that a run changes.
type Write struct {
	// Recorded has the changes of earlier runs, and Unrecorded those that a killed run or a person has made ahead of this one.
	Recorded, Unrecorded state.KeyChanges
	// Own has the changes of the run itself.
	Own state.KeyChanges
}

// ListAll returns the changes in their order.
func (w Write) ListAll() state.KeyChanges { return slices.Concat(w.Recorded, w.Unrecorded, w.Own) }

// PredictWrite describes the planned write of a ConfigMap or Secret. rec may be nil.
func PredictWrite(rec *state.Record, hasher mask.Hasher, o *plan.Object) Write {
	return describeWrite(rec, hasher, o, object.FoldStringData(o.PredictResult()), afterAllStarts)
}

// DescribeWrite is PredictWrite with the answer of the server.
func DescribeWrite(rec *state.Record, hasher mask.Hasher, o *plan.Object, written map[string]any) Write {
	return describeWrite(rec, hasher, o, written, FindLastWrite(written))
}

func describeWrite(rec *state.Record, hasher mask.Hasher, o *plan.Object, after map[string]any, at time.Time) (w Write) {
	var entry state.Entry
	if rec != nil {
		entry, _ = rec.Find(o.Ref)
	}
	w.Recorded = entry.KeyChanges
	changed := sets.New[string]()
	if o.Op.Writes() {
		changed = links.FindChangedKeys(o.Live, after)
	}
	if len(changed) == 0 && entry.ContentHash == o.ContentHash {
		return w
	}
	keyedLive, liveErr := hasher.Keyed(o.Live)
	keyedAfter, afterErr := hasher.Keyed(after)
	desired, desiredErr := hasher.Keyed(o.Desired.Body)
	if liveErr != nil || afterErr != nil || desiredErr != nil { // without the hash key, no value equals another
		w.Own = ListUnknown(changed, at)
		return w
	}
	for _, key := range sets.List(changed) {
		w.Own = append(w.Own, state.KeyChange{Key: key, Time: at, Before: fingerprint(keyedLive, key), After: fingerprint(keyedAfter, key)})
	}
	recorded := entry.LastApplied()
	if recorded == nil || o.HasOnlyMetadata() {
		return w
	}
	for _, c := range findUnrecorded(rec, recorded, keyedLive, o.Live) {
		if changed.Has(c.Key) || fingerprint(desired, c.Key) != c.Before { // otherwise the files leave the key to others
			w.Unrecorded = append(w.Unrecorded, c)
		}
	}
	return w
}

// findUnrecorded returns the keys whose live value isn't the recorded one. If a run has succeeded, only another manager
// can explain that: the record may have hashed an equal value in another way.
func findUnrecorded(rec *state.Record, recorded, keyedLive, live map[string]any) (found state.KeyChanges) {
	writes := findKeyWrites(live)
	for _, key := range sets.List(links.ListKeys(recorded, keyedLive).Union(sets.KeySet(fields.MapAt(recorded, "stringData")))) {
		write, hasOwner := writes[key]
		if !hasOwner {
			write.at = FindLastWrite(live)
		}
		c := state.KeyChange{Key: key, Time: write.at, Before: fingerprint(recorded, key), After: fingerprint(keyedLive, key)}
		if c.Before != c.After && (write.manager != rec.FieldManager || rec.LastRun.Result != state.ResultDone) {
			found = append(found, c)
		}
	}
	return found
}

// ListUnknown returns changes to values that no Pod had before. Without a time, they are only planned.
func ListUnknown(keys sets.Set[string], at time.Time) (all state.KeyChanges) {
	if at.IsZero() {
		at = afterAllStarts
	}
	for _, key := range sets.List(keys) {
		all = append(all, state.KeyChange{Key: key, Time: at, After: "unknown"})
	}
	return all
}

// GuessChanges takes the metadata of a ConfigMap or Secret that no record has. Each key counts as changed at the last write
// of its manager, which may have been about another key. The objects of hooks don't count, since every release renews them.
func GuessChanges(live map[string]any) (all state.KeyChanges) {
	if fields.TextAt(live, "metadata", "annotations", links.HookAnnotation) != "" {
		return nil
	}
	writes := findKeyWrites(live)
	for _, key := range slices.Sorted(maps.Keys(writes)) {
		all = append(all, ListUnknown(sets.New(key), writes[key].at)...)
	}
	return all
}

type keyWrite struct {
	manager string
	at      time.Time
}

// findKeyWrites returns the first owner of each key. The later ones have only repeated its value.
func findKeyWrites(live map[string]any) map[string]keyWrite {
	writes := map[string]keyWrite{}
	for _, entry := range fields.MapsAt(fields.MapAt(live, "metadata"), "managedFields") {
		at, err := time.Parse(time.RFC3339, fields.TextAt(entry, "time"))
		if err != nil {
			continue
		}
		for _, part := range []string{"f:data", "f:stringData", "f:binaryData"} {
			for field := range fields.MapAt(entry, "fieldsV1", part) {
				key, isKey := strings.CutPrefix(field, "f:")
				other, hasOther := writes[key]
				if isKey && (!hasOther || at.Before(other.at)) {
					writes[key] = keyWrite{fields.TextAt(entry, "manager"), at.UTC()}
				}
			}
		}
	}
	return writes
}

func fingerprint(keyed map[string]any, key string) string {
	value := object.Field(keyed, "stringData", key)
	if value == nil {
		value = links.ReadKey(keyed, key)
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%#v", value))
	return hex.EncodeToString(sum[:6])
}

// FindLastWrite returns the last time in the metadata of an object.
func FindLastWrite(live map[string]any) time.Time {
	u := unstructured.Unstructured{Object: live}
	last := u.GetCreationTimestamp().Time
	for _, e := range u.GetManagedFields() {
		if e.Time != nil && e.Time.After(last) {
			last = e.Time.Time
		}
	}
	return last.UTC()
}
