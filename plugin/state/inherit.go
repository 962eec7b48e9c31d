package state

// Inherit adds the entries of another record that this one lacks. A new record also gets everything
// else that the other one stores, including its last run. Save writes the change.
func (s *Session) Inherit(old *Record) {
	for _, e := range old.Entries {
		own, _ := s.record.Find(e.Key.Ref())
		if best, _ := old.Find(e.Key.Ref()); own.ContentHash != "" || best.Key != e.Key {
			continue
		}
		s.Applied(e)
		if e.FoundByLabel {
			s.mu.Lock()
			s.found[s.toStoredKey(e.Key)] = true
			s.mu.Unlock()
		}
	}
	from := old
	if s.record.Exists {
		from = s.record
	}
	s.mu.Lock()
	s.inherited, s.touched = from.LastRun, true
	s.mu.Unlock()
	s.Describe(RunInfo{
		DefaultNamespace: from.DefaultNamespace, FieldManager: from.FieldManager, Project: from.Project,
		DeleteHooks: from.DeleteHooks, Renderings: from.Renderings,
	})
}
