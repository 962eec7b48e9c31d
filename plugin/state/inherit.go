package state

import "time"

// Inherit adds the entries of another record that this one lacks. A new record also gets everything
// else that the other one stores, including its last run. Save writes the change.
func (s *Session) Inherit(old *Record) {
	for _, e := range old.Entries {
		own, _ := s.record.Find(e.Key.Ref())
		best, _ := old.Find(e.Key.Ref())
		if own.ContentHash != "" || best.Key != e.Key {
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
	s.inherited = from.LastRun
	s.hasChanges = true
	s.hidesPasswords = s.hidesPasswords && !old.MayHavePlainPasswords()
	s.inheritedFreeze = old.Freeze
	if old.RecordNamespace == s.record.RecordNamespace { // a record must not make a run change one in another namespace
		s.oldCopy = &OldCopy{old.Manifest, old.Qualifier, old.name, old.LastRun.Time}
	}
	s.mu.Unlock()
	s.Describe(RunInfo{
		DefaultNamespace:  from.DefaultNamespace,
		NamespaceOrigin:   from.NamespaceOrigin,
		FieldManager:      from.FieldManager,
		Project:           from.Project,
		DeleteHooks:       from.DeleteHooks,
		Renderings:        from.Renderings,
		Source:            from.Source,
		Repository:        from.Repository,
		IsInstallation:    &from.IsInstallation,
		CreatedNamespaces: from.CreatedNamespaces,
		ChartDefinitions:  from.ChartDefinitions,
	})
}

// OldCopy names the record that another one has inherited.
type OldCopy struct {
	Manifest    string `json:"manifest"`
	Environment string `json:"environment,omitempty"`
	Name        string `json:"name,omitempty"`
	// LastRun tells that record from a later one with the same name.
	LastRun time.Time `json:"lastRun,omitzero"`
}

// Address returns the address of the old record.
func (c *OldCopy) Address() Address {
	return Address{Manifest: c.Manifest, Qualifier: c.Environment, name: c.Name}
}

// ForgetOldCopy notes that the old record is deleted. Save writes the change.
func (s *Session) ForgetOldCopy() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasChanges = s.hasChanges || s.oldCopy != nil
	s.oldCopy = nil
}

// KeepLastRun is for a command that only edits the record. The record still names the run that has written
// its objects.
func (s *Session) KeepLastRun() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inherited = s.record.LastRun
}
