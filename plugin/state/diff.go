package state

import (
	"cmp"
	"errors"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// DiffType is the difference between a built object and its entry.
type DiffType string

const (
	// Added objects are built, but not recorded.
	Added DiffType = "added"
	// Modified objects are recorded with another content or API version, or their apply didn't end.
	Modified DiffType = "modified"
	// Removed objects are recorded, but no longer built.
	Removed DiffType = "removed"
	// AlwaysSync objects come from a source that is synced on every run.
	AlwaysSync DiffType = "always-sync"
	// Unknown objects can't be compared, since the key of their hashes can't be read.
	Unknown DiffType = "unknown"
)

// diffOrder is the order of the types in every listing.
func diffOrder() []DiffType {
	return []DiffType{Added, Modified, Removed, AlwaysSync, Unknown}
}

// Change is one difference between a build and a record.
type Change struct {
	// Key belongs to the built object, or to the entry if the object was removed.
	Key  Key
	Type DiffType
	// Hash is the content hash of the built object. It is empty if the object was removed, or if
	// the key of the hash isn't known.
	Hash string
	// Was is the recorded hash, or "" if no hash is recorded.
	Was string
}

// Diff compares built objects with the record. It returns the differences by type, then by state
// key, and leaves out unchanged objects. The objects must have their final namespaces. Damaged
// entries are never reported as removed. h has the key that HashKey returned, even if it also
// returned an error. An error of Diff names an object whose hash can't be computed.
func Diff(rec *Record, built []object.Object, h mask.Hasher) ([]Change, error) {
	return diff(rec, built, h, false)
}

// DiffAlwaysSync is Diff for a manifest whose source is synced on every run. Every built object is
// AlwaysSync.
func DiffAlwaysSync(rec *Record, built []object.Object, h mask.Hasher) ([]Change, error) {
	return diff(rec, built, h, true)
}

func diff(rec *Record, built []object.Object, h mask.Hasher, always bool) ([]Change, error) {
	var changes []Change
	claimed := make([]bool, len(rec.Entries))
	for _, o := range built {
		found := rec.lookup(o.Ref())
		for _, i := range found {
			claimed[i] = true
		}
		c, differs, err := compare(rec, found, o, h)
		if err != nil {
			return nil, err
		}
		if always {
			c.Type = AlwaysSync
		}
		if differs || always {
			changes = append(changes, c)
		}
	}
	for i, e := range rec.Entries {
		if !claimed[i] {
			changes = append(changes, Change{Key: e.Key, Type: Removed, Was: e.ContentHash})
		}
	}
	sortChanges(changes)
	return changes, nil
}

// compare compares one object with its entries.
func compare(rec *Record, found []int, o object.Object, h mask.Hasher) (c Change, differs bool, err error) {
	c = Change{Key: KeyOf(rec.Manifest, o), Type: Added}
	c.Hash, err = h.Content(o.Body)
	if err != nil && !errors.Is(err, mask.ErrNoHashKey) {
		return Change{}, false, err
	}
	if len(found) == 0 {
		if rec.isDamaged(c.Key) {
			c.Type = Modified
		}
		return c, true, nil
	}
	e := rec.Entries[nearest(rec, found, c.Key)]
	c.Type = Modified
	c.Was = e.ContentHash
	if e.ContentHash == "" || e.Key.Version != c.Key.Version {
		return c, true, nil
	}
	same, err := e.Has(o, h)
	if errors.Is(err, mask.ErrNoHashKey) {
		if !h.IsKeyLost {
			c.Type = Unknown
		}
		return c, true, nil
	}
	return c, !same, err
}

// nearest returns the entry with the object's API version, if there are several entries.
func nearest(rec *Record, found []int, k Key) int {
	for _, i := range found {
		if rec.Entries[i].Key == k {
			return i
		}
	}
	for _, i := range found {
		if rec.Entries[i].Key.Version == k.Version {
			return i
		}
	}
	return found[0]
}

// Has reports whether an entry has the content of a built object.
func (e Entry) Has(o object.Object, h mask.Hasher) (bool, error) {
	same, err := h.Matches(o.Body, e.ContentHash)
	if err != nil {
		return same, err
	}
	same = same || e.hasWithOtherPasswords(o.Body, h)
	if same || e.Key.Namespace == o.Namespace() {
		return same, nil
	}
	return h.Matches(asRecorded(o, e.Key), e.ContentHash)
}

// asRecorded returns the body that was hashed. The original tool adds a namespace to cluster-scoped
// objects before it hashes them.
func asRecorded(o object.Object, k Key) map[string]any {
	if k.Namespace == o.Namespace() {
		return o.Body
	}
	u := o.DeepCopy().Unstructured()
	u.SetNamespace(k.Namespace)
	return u.Object
}

// isDamaged reports whether there is a damaged entry for a key.
func (r *Record) isDamaged(k Key) bool {
	k.Manifest = r.Address().Name()
	return slices.ContainsFunc(r.Damaged, func(d DamagedEntry) bool { return d.DataKey == k.DataKey() })
}

// sortChanges sorts by type, then by state key.
func sortChanges(changes []Change) {
	rank := map[DiffType]int{}
	for i, t := range diffOrder() {
		rank[t] = i
	}
	texts := make(map[Key]string, len(changes))
	for _, c := range changes {
		texts[c.Key] = c.Key.String()
	}
	slices.SortStableFunc(changes, func(a, b Change) int {
		return cmp.Or(cmp.Compare(rank[a.Type], rank[b.Type]), cmp.Compare(texts[a.Key], texts[b.Key]))
	})
}
