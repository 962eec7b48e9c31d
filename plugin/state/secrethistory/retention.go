package secrethistory

import (
	"context"
	"maps"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// Replacement is a write of an existing object.
type Replacement struct {
	// ReadLive returns the object before the write. It is only called if a revision has hashes for the object.
	ReadLive func() (map[string]any, error)
	// Desired is nil for a deletion.
	Desired map[string]any
}

// findReplacedValues returns the values of the last good revisions that the replacements remove, by namespace.
func (s Store) findReplacedValues(
	past *history.History, replacements map[object.Ref]Replacement,
) (map[string]mask.Originals, error) {
	lost := map[string]mask.Originals{}
	for _, e := range past.ListRestorable(sets.KeySet(replacements).Has) {
		found, err := s.findLost(e, replacements[e.Key.Ref()])
		if err != nil {
			return nil, err
		}
		if len(found) > 0 {
			maps.Copy(found, lost[e.Key.Namespace])
			lost[e.Key.Namespace] = found
		}
	}
	return lost, nil
}

// findLost returns the values of an entry that the live object has, and that the desired one lacks.
func (s Store) findLost(e state.Entry, r Replacement) (mask.Originals, error) {
	staying := e.FindOriginals(r.Desired, s.Hasher)
	needed := sets.New(e.ListHashes()...).Difference(sets.KeySet(staying))
	if len(needed) == 0 {
		return nil, nil
	}
	live, err := r.ReadLive()
	found := e.FindOriginals(live, s.Hasher)
	maps.DeleteFunc(found, func(hash string, _ []byte) bool { return !needed.Has(hash) })
	return found, err
}

// Trim removes the values that the last good revisions don't have. isRecordLive says that the live objects have the
// values of the record, so that these need no copy.
func (s Store) Trim(ctx context.Context, past *history.History, namespaces sets.Set[string], isRecordLive bool) error {
	if len(s.Hasher.Key) == 0 || len(namespaces) == 0 { // without the key, the history lacks bodies
		return nil
	}
	needed := listNeededHashes(past, namespaces, isRecordLive)
	return s.edit(ctx, namespaces, func(namespace string, values mask.Originals) {
		keepOnly(values, needed[namespace])
	})
}

func keepOnly(values mask.Originals, hashes sets.Set[string]) {
	maps.DeleteFunc(values, func(hash string, _ []byte) bool { return !hashes.Has(hash) })
}

// listNeededHashes returns the hashes of the values that need a copy, by namespace.
func listNeededHashes(
	past *history.History, namespaces sets.Set[string], isRecordLive bool,
) map[string]sets.Set[string] {
	isInside := func(ref object.Ref) bool { return namespaces.Has(ref.Namespace) }
	var live map[object.Ref]sets.Set[string]
	if isRecordLive {
		live = past.ListCurrentHashes(isInside)
	}
	needed := map[string]sets.Set[string]{}
	for namespace, hashes := range past.ListOverwritten() {
		needed[namespace] = sets.New(hashes...)
	}
	for _, e := range past.ListRestorable(isInside) {
		if needed[e.Key.Namespace] == nil {
			needed[e.Key.Namespace] = sets.New[string]()
		}
		maps.Copy(needed[e.Key.Namespace], sets.New(e.ListHashes()...).Difference(live[e.Key.Ref()]))
	}
	return needed
}

// ListNamespaces returns all namespaces in which a record may have a Secret. past may be nil.
func ListNamespaces(rec *state.Record, past *history.History) sets.Set[string] {
	namespaces := sets.New[string]()
	if past != nil {
		namespaces = past.ListNamespacesWithOldValues()
	}
	for _, e := range rec.Entries {
		if e.Key.Kind == kinds.Secret.Kind || len(e.Hidden) > 0 {
			namespaces.Insert(e.Key.Namespace)
		}
	}
	return namespaces.Delete("")
}
