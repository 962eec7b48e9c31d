package state

import (
	"context"
	"fmt"
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// WriteAhead records the objects that the run is going to write, before the first write. New ones
// get an empty hash, known ones keep theirs. If there is no new one, no request is made. An object
// whose key can't be recorded is an error.
func (s *Session) WriteAhead(ctx context.Context, wanted []Key) error {
	for _, k := range wanted {
		if back, err := ParseKey(k.String()); err != nil {
			return fmt.Errorf("%s can't be recorded: %w", k.Ref(), err)
		} else if back != k {
			return fmt.Errorf("%s can't be recorded: a part of its key contains a \"/\"", k.Ref())
		}
		if err := s.store.CheckInside(ctx, k.Ref()); err != nil {
			return err
		}
		if k.Manifest != s.record.Manifest {
			return fmt.Errorf("%s can't be recorded for manifest %q: its key belongs to manifest %q",
				k.Ref(), s.record.Manifest, k.Manifest)
		}
	}
	if err := s.Hold(ctx); err != nil {
		return err
	}
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock()
	for _, k := range wanted {
		s.hasUnsavedNewObjects = s.draft.begin(s.toStoredKey(k)) || s.hasUnsavedNewObjects
		ref := keptNamespace(k, s.draft.find(k.Ref())).Ref()
		_, isListed := s.own[ref]
		if s.own != nil && !isListed {
			s.own[ref] = ""
			s.hasUnsavedNewObjects = true
		}
	}
	needed := s.hasUnsavedNewObjects || (len(wanted) > 0 && !s.isParent())
	s.hasChanges = s.hasChanges || needed
	s.mu.Unlock()
	if !needed {
		return nil
	}
	if err := s.saveConfigMaps(ctx, ResultRunning); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isMarkedRunning = true
	return nil
}

// Announce makes the next WriteAhead record the run as running, also without new objects. hiding has the
// objects that get hidden values in new places. If the run is killed, all their values count as secret.
func (s *Session) Announce(hiding map[object.Ref]bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hiding = hiding
	s.hasUnsavedNewObjects = s.record.Exists
	s.hasChanges = s.hasChanges || s.record.Exists
}

// isParent reports whether the first ConfigMap is the ApplySet parent of all entries. KEP-3659
// requires that before an object gets the label.
func (s *Session) isParent() bool {
	if len(s.draft.shards) == 0 {
		return false
	}
	first := s.draft.shards[0]
	if first.live == nil {
		return false
	}
	labels, annotations := s.store.RecordNamespace.parentMetadata(first.name, s.store.Identity.ToolVersion, s.draft.keys())
	have := first.live.GetAnnotations()
	for name, value := range annotations {
		if name != ToolingAnnotation && have[name] != value {
			return false
		}
	}
	return maps.Equal(pick(first.live.GetLabels(), ParentIDLabel), labels)
}

// pick returns a map with one entry of m, or nil.
func pick(m map[string]string, name string) map[string]string {
	if v, ok := m[name]; ok {
		return map[string]string{name: v}
	}
	return nil
}
