package prune

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Candidate is an object about to be deleted.
type Candidate struct {
	Ref object.Ref
	UID types.UID
	// Live is the object as it was seen last; its metadata is enough.
	Live map[string]any
	// Entry describes the object's record entry. It is zero if no record was read.
	Entry Entry
}

// Entry describes a record entry whose object was removed from the files of its manifest.
type Entry struct {
	// Manifest names the manifest whose record has the entry.
	Manifest string
	// UID identifies the last-applied object. It is empty if unknown.
	UID types.UID
	// IsUIDOutdated is set if a run has begun to create the object again, and hasn't recorded the new UID.
	IsUIDOutdated bool
	// Confirmed is set if an apply of the object succeeded. It is false for an entry that was only
	// written ahead of an apply.
	Confirmed bool
	// FoundByLabel is set if state rebuild found the object by its label and no apply has confirmed
	// it since.
	FoundByLabel bool
	// Label is the value of the ApplySet label that objects of the record carry.
	Label string
	// Marks are annotations or labels that objects of the record carry as well; nil for none.
	Marks map[string]string
	// MovedTo is the manifest that now contains the object, if any. Elsewhere is set if that
	// manifest isn't part of the run.
	MovedTo   string
	Elsewhere bool
	// ReadErr is the error from reading the live object. UnservedErr is the error from looking up its
	// kind.
	ReadErr, UnservedErr error
	// Surplus is set for an old version beyond the number of versions to keep.
	Surplus bool
	// IsDropped is set for an object that its chart has just dropped.
	IsDropped bool
	// WhySpared is set if the run deletes other objects, but not this one.
	WhySpared string
	// Damaged is set if the record has unreadable entries.
	Damaged bool
}

// Kept is the reason why an object isn't deleted.
type Kept struct {
	// Filter is the name of the filter that decided.
	Filter string
	// Reason is a sentence about the object, without its name. It is only empty for NotRequested.
	Reason string
	// Advice tells a user of the command line how to delete the object. It may be empty.
	Advice string
	// Forget removes the entry from the record. Otherwise the object stays listed as left over.
	Forget bool
	// Refused means that a requested deletion needs the user's permission. The run is then
	// incomplete.
	Refused bool
	// ReadErr is set if the filter couldn't read what it needs. A run that should delete the
	// object has then failed.
	ReadErr error
	// predicate is Reason without its subject, if the subject is the object.
	predicate string
}

// Forget keeps an object and drops it from the record. predicate continues a sentence that begins with the object.
func Forget(predicate string) *Kept {
	return &Kept{Reason: "it " + predicate, Forget: true, predicate: predicate}
}

// Describe returns the reason as a sentence that names the object.
func (k *Kept) Describe(ref object.Ref) string {
	if k.predicate != "" {
		return ref.String() + " " + k.predicate
	}
	return ref.String() + " is not deleted: " + k.Reason
}

// Filter is one reason to keep objects.
type Filter interface {
	// Name identifies the filter in results.
	Name() string
	// Keep returns nil for an object that may be deleted.
	Keep(c Candidate) *Kept
}

// EntryFilters returns the filters that depend on the record and the other manifests, in order.
// desired has the live objects that are in the files. manager is our field manager. claimedBy finds
// another record that lists the object. asked is set if the user requested pruning.
func EntryFilters(desired map[types.UID]object.Ref, manager string, claimedBy Claim, asked bool) []Filter {
	return []Filter{
		Unread{},
		Moved{},
		UnservedKind{Asked: asked},
		StillDesired{UIDs: desired},
		Recreated{Manager: manager},
		Unconfirmed{},
		Unmarked{Manager: manager},
		OtherRecord{ClaimedBy: claimedBy},
		TakenOver{Manager: manager},
		NotRequested{Asked: asked},
		DamagedRecord{},
	}
}

// DefaultFilters returns the filters for manifests, in order. protected allows deleting Namespaces,
// CustomResourceDefinitions and volumes.
func DefaultFilters(protected bool) []Filter {
	filters := []Filter{DefaultAnnotations(), UnknownStrategy{}, Controlled{}, SystemNamespaces{}}
	if !protected {
		filters = append(filters, ProtectedKinds{Kinds: DefaultProtectedKinds()})
	}
	return filters
}

// First returns the result of the first filter that keeps the object, with the filter's name. It
// returns nil if the object may be deleted.
func First(filters []Filter, c Candidate) *Kept {
	for _, f := range filters {
		kept := f.Keep(c)
		if kept != nil {
			kept.Filter = f.Name()
			return kept
		}
	}
	return nil
}

func metadata(c Candidate) map[string]any {
	meta, _ := c.Live["metadata"].(map[string]any)
	return meta
}
