package state

import "slices"

// MaxOverrides limits Origin.Overrides, which is part of an annotation.
const MaxOverrides = 100

// ReplaceOverrides is for a run that has found all objects unchanged, although it lacks overrides of the last run.
// Apart from the overrides, the record keeps its renderings. A final Save writes the change.
func (s *Session) ReplaceOverrides(origin Origin, renderings []Rendering) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasChanges = true
	s.info.Renderings = s.record.replaceOverrides(renderings)
	last := s.record.LastRun
	if last.Result != ResultDone || last.HasFailedChanges { // a RecordOnly run would hide that result
		s.inherited = last
		s.inherited.Overrides = origin.Overrides
		return
	}
	s.origin = origin
	s.origin.RecordOnly = true
}

// replaceOverrides returns the renderings of the record, with the overrides of newer renderings.
func (r *Record) replaceOverrides(newer []Rendering) []Rendering {
	out := slices.Clone(r.Renderings)
	others := Record{Renderings: newer, DefaultNamespace: r.DefaultNamespace}
	for i, own := range out {
		other, _ := others.Rendering(own.Release, own.Namespace)
		out[i].Overrides = other.Overrides
	}
	return out
}
