package state

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// AnnotationFoundByLabel lists entries that state rebuild has found by the label of their objects
// alone, as short hashes of their state keys. A copy of an object has the label too, so these
// objects must not be deleted before an apply has confirmed them. An entry with a content hash is
// confirmed, regardless of the annotation.
const AnnotationFoundByLabel = "tazuna.pepabo.com/found-by-label"

const (
	// foundDigits is the length of a short hash.
	foundDigits = 16
	// maxFound limits the annotation, since the API server limits annotations to 256 KiB. Above
	// that, allFound stands for every entry without a content hash.
	maxFound = 5000
	allFound = "*"
)

func foundMark(k Key) string {
	sum := sha256.Sum256([]byte(k.String()))
	return hex.EncodeToString(sum[:])[:foundDigits]
}

// markFound sets FoundByLabel of the entries that the annotation lists.
func (r *Record) markFound(annotation string) {
	if annotation == "" {
		return
	}
	listed := map[string]bool{}
	for _, mark := range strings.Fields(annotation) {
		listed[mark] = true
	}
	for i := range r.Entries {
		e := &r.Entries[i]
		e.FoundByLabel = e.ContentHash == "" && (listed[allFound] || listed[foundMark(e.Key)])
	}
}

// foundAnnotation returns the annotation's value; empty if every entry is confirmed.
func (s *Session) foundAnnotation() string {
	var marks []string
	for _, places := range s.draft.places {
		for _, p := range places {
			if p.hash == "" && s.found[p.key] {
				marks = append(marks, foundMark(p.key))
			}
		}
	}
	if len(marks) > maxFound {
		return allFound
	}
	slices.Sort(marks)
	return strings.Join(marks, " ")
}

// Found is an object that belongs to a record according to its label.
type Found struct {
	Key Key
	UID string
}

// Restore adds objects that are missing from the record. If the bodies still have the details of an
// object, they are restored too. Restore returns the other objects, which count as unconfirmed, see
// AnnotationFoundByLabel.
func (s *Session) Restore(ctx context.Context, objects []Found) (unconfirmed []Key, err error) {
	parts, bodies, err := s.store.fetchBodies(ctx, s.draft.manifest)
	if err != nil {
		s.addNotes(fmt.Sprintf("the last-applied bodies can't be read: %v", err))
	}
	known := map[object.Ref]Entry{}
	environments := sets.New(s.record.Qualifier).Delete("")
	for _, b := range bodies {
		k, err := ParseKey(b.Key)
		if err == nil && b.ContentHash != "" {
			known[k.Ref()] = b.entry(k)
			environments.Insert(b.Environments...)
		}
	}
	if len(environments) > 1 && s.record.Qualifier == "" {
		return nil, fmt.Errorf("manifest %s has the environments %s: use -e to choose one",
			s.record.Manifest, strings.Join(sets.List(environments), ", "))
	}
	s.mu.Lock()
	s.parts = parts
	s.mu.Unlock()
	for _, o := range objects {
		e := known[o.Key.Ref()]
		switch {
		case len(environments) > 1 && len(e.environments) > 0 && !slices.Contains(e.environments, s.record.Qualifier):
			s.addNotes(fmt.Sprintf("%s is left out, because it belongs to environment %s",
				o.Key.Ref(), e.environments[0]))
		case e.UID != "" && e.UID == o.UID:
			s.Applied(e)
		default:
			unconfirmed = append(unconfirmed, o.Key)
		}
	}
	s.mu.Lock()
	for _, k := range unconfirmed {
		s.found[s.toStoredKey(k)] = true
	}
	s.mu.Unlock()
	return unconfirmed, s.WriteAhead(ctx, unconfirmed)
}
