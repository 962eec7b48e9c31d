package state

import (
	"slices"
	"time"
)

// These limit Entry.KeyChanges. The oldest changes go first.
const (
	maxChangesOfKey = 5
	maxKeyChanges   = 2000
)

// KeyChange is a write that has changed one key of a ConfigMap or a Secret.
type KeyChange struct {
	Key string `json:"key"`
	// Time is by the server's clock.
	Time time.Time `json:"time"`
	// Before and After only tell values apart. They derive from the keyed hash of a secret value.
	Before string `json:"before"`
	After  string `json:"after"`
}

// KeyChanges are in the order of their writes.
type KeyChanges []KeyChange

// With returns the changes after a further write.
func (all KeyChanges) With(added KeyChanges) (kept KeyChanges) {
	counts := map[string]int{}
	for _, c := range slices.Backward(slices.Concat(all, added)) {
		counts[c.Key]++
		if counts[c.Key] <= maxChangesOfKey && len(kept) < maxKeyChanges {
			kept = append(kept, c)
		}
	}
	slices.Reverse(kept)
	return kept
}

// FindSince returns the keys that have another value now than at a time, each with the time of its last change.
func (all KeyChanges) FindSince(start time.Time) map[string]time.Time {
	then := map[string]string{}
	changed := map[string]time.Time{}
	for _, c := range all {
		if !c.Time.After(start) {
			continue
		}
		if _, isKnown := then[c.Key]; !isKnown {
			then[c.Key] = c.Before
		}
		changed[c.Key] = c.Time
		if c.After == then[c.Key] {
			delete(changed, c.Key)
		}
	}
	return changed
}
