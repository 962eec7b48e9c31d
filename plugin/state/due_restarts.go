package state

import (
	"maps"
)

// A run may change a Secret, and be killed before it restarts the readers. The next run then finds no change. So a run
// first stores the count of restarts that each workload must reach. The marks stay until a run succeeds or is undone.

// ExpectRestart notes that the run is going to raise the count of restarts of a workload. The next WriteAhead stores that.
func (s *Session) ExpectRestart(uid string, count int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dueRestarts == nil {
		s.dueRestarts = map[string]int{}
	}
	s.dueRestarts[shortenUID(uid)] = count
	s.hasUnsavedNewObjects = true
}

func (s *Session) listDueRestarts(result string) map[string]int {
	if result == ResultDone || result == ResultUndone {
		return nil
	}
	due := map[string]int{}
	maps.Copy(due, s.record.LastRun.DueRestarts)
	maps.Copy(due, s.dueRestarts)
	return due
}

// FindDueRestart returns the count of restarts that an unfinished run has planned for a workload, or 0. r may be nil.
func (r *Record) FindDueRestart(uid string) int {
	if r == nil {
		return 0
	}
	return r.LastRun.DueRestarts[shortenUID(uid)]
}
