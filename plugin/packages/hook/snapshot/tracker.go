package snapshot

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
)

// Change is a change of an object that triggers the hook.
type Change struct {
	Event binding.Event
	// Entry is the state after the change. For Deleted, it is the last known state.
	Entry  Entry
	Origin Origin
	// Seen is the time at which a watch has delivered the change. The Tracker doesn't set it.
	Seen time.Time
}

// Error reports a filter that failed on an object.
type Error struct {
	Binding string
	Ref     object.Ref
	Err     error
}

// Error names the binding, the object and the filter.
func (e *Error) Error() string { return fmt.Sprintf("binding %q: %s: %v", e.Binding, e.Ref, e.Err) }

func (e *Error) Unwrap() error { return e.Err }

// Counts counts the changes of the objects of a binding.
type Counts struct{ Added, Modified, Deleted int }

// Tracker tracks the objects of one binding. Several goroutines may use it.
type Tracker struct {
	binding *binding.Kubernetes

	// feed serializes the changes of objects, including the filters. mu guards the stored data,
	// which can be read while a filter runs.
	feed    sync.Mutex
	mu      sync.Mutex
	entries map[object.Ref]tracked
	failed  map[object.Ref]error
	counts  Counts
}

type tracked struct {
	entry    Entry
	origin   Origin
	checksum [sha256.Size]byte
}

// NewTracker returns a Tracker without objects.
func NewTracker(k *binding.Kubernetes) *Tracker {
	return &Tracker{binding: k, entries: map[object.Ref]tracked{}, failed: map[object.Ref]error{}}
}

// Set stores the current state of an object. If the binding doesn't select this state, the
// object counts as deleted. Set returns nil if the change doesn't trigger the hook. The Tracker
// keeps the body, so the caller must not change it afterwards.
func (t *Tracker) Set(ctx context.Context, body map[string]any) (*Change, error) {
	t.feed.Lock()
	defer t.feed.Unlock()
	return t.set(ctx, body)
}

func (t *Tracker) set(ctx context.Context, body map[string]any) (*Change, error) {
	ref := object.RefOf(body)
	if !Selects(t.binding, body) {
		return t.remove(ref), nil
	}
	next, err := t.track(ctx, ref, body)
	t.mu.Lock()
	defer t.mu.Unlock()
	if err != nil {
		t.failed[ref] = err
		return nil, err
	}
	last, known := t.entries[ref]
	repaired := t.failed[ref] != nil
	delete(t.failed, ref)
	t.entries[ref] = next
	switch {
	case !known:
		t.counts.Added++
		return t.change(binding.Added, next), nil
	case repaired || last.checksum != next.checksum:
		t.counts.Modified++
		next.origin.Workloads = slices.Concat(next.origin.Workloads, last.origin.Workloads) // their last Pod may have left
		return t.change(binding.Modified, next), nil
	}
	return nil, nil
}

// track returns the entry of an object with its checksum.
func (t *Tracker) track(ctx context.Context, ref object.Ref, body map[string]any) (tracked, error) {
	entry, err := newEntry(ctx, t.binding, ref, body)
	if err != nil {
		return tracked{}, err
	}
	matter := any(body)
	if entry.Filtered {
		matter = entry.Result
	}
	data, err := object.EncodeJSON(matter)
	if err != nil {
		return tracked{}, &Error{Binding: t.binding.Name, Ref: ref, Err: err}
	}
	return tracked{entry: entry, origin: readOrigin(body), checksum: sha256.Sum256(data)}, nil
}

func newEntry(ctx context.Context, k *binding.Kubernetes, ref object.Ref, body map[string]any) (Entry, error) {
	entry := Entry{Ref: ref}
	if k.KeepFullObjects {
		entry.Object = body
	}
	if k.Filter != nil {
		result, err := k.Filter.Apply(ctx, body)
		if err != nil {
			return Entry{}, &Error{Binding: k.Name, Ref: ref, Err: err}
		}
		entry.Result = result
		entry.Filtered = true
	}
	return entry, nil
}

// Remove removes an object that was deleted or that the binding no longer selects.
func (t *Tracker) Remove(ref object.Ref) *Change {
	t.feed.Lock()
	defer t.feed.Unlock()
	return t.remove(ref)
}

func (t *Tracker) remove(ref object.Ref) *Change {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.failed, ref)
	last, known := t.entries[ref]
	if !known {
		return nil
	}
	delete(t.entries, ref)
	t.counts.Deleted++
	return t.change(binding.Deleted, last)
}

// change returns a Change if the event triggers the hook, and otherwise nil.
func (t *Tracker) change(event binding.Event, state tracked) *Change {
	if !slices.Contains(t.binding.Events, event) {
		return nil
	}
	return &Change{Event: event, Entry: state.entry, Origin: state.origin}
}

// Reset stores the complete list of objects and returns the resulting changes. Deletions are
// first, sorted by reference. The other changes follow in the order of the list. The error
// names objects on which the filter failed. Reset still stores the other objects.
func (t *Tracker) Reset(ctx context.Context, bodies []map[string]any) ([]Change, error) {
	t.feed.Lock()
	defer t.feed.Unlock()
	var changes []Change
	var failures []error
	listed := map[object.Ref]bool{}
	for _, body := range bodies {
		listed[object.RefOf(body)] = true
	}
	for _, ref := range t.refs() {
		if !listed[ref] {
			changes = appendChange(changes, t.remove(ref))
		}
	}
	for _, body := range bodies {
		change, err := t.set(ctx, body)
		if err != nil {
			failures = append(failures, err)
		}
		changes = appendChange(changes, change)
	}
	return changes, join(failures)
}

func appendChange(changes []Change, change *Change) []Change {
	if change == nil {
		return changes
	}
	return append(changes, *change)
}

// refs lists all known objects, including those on which the filter failed.
func (t *Tracker) refs() []object.Ref {
	t.mu.Lock()
	defer t.mu.Unlock()
	var refs []object.Ref
	for ref := range t.entries {
		refs = append(refs, ref)
	}
	for ref := range t.failed {
		refs = append(refs, ref)
	}
	slices.SortFunc(refs, object.CompareRefs)
	return slices.Compact(refs)
}

// Snapshot returns the current entries. If the filter failed on an object, it returns an error
// that names up to 5 objects.
func (t *Tracker) Snapshot() (Snapshot, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.failed) > 0 {
		return nil, t.joinFailures()
	}
	all := make(Snapshot, 0, len(t.entries))
	for _, tracked := range t.entries {
		all = append(all, tracked.entry)
	}
	all.Sort()
	return all, nil
}

// Err returns the error that Snapshot would return.
func (t *Tracker) Err() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.joinFailures()
}

func (t *Tracker) joinFailures() error {
	var failures []error
	for _, ref := range slices.SortedFunc(maps.Keys(t.failed), object.CompareRefs) {
		failures = append(failures, t.failed[ref])
	}
	return join(failures)
}

// Counts returns the number of changes since the Tracker was created.
func (t *Tracker) Counts() Counts {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.counts
}
