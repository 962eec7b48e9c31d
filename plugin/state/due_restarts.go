package state

import (
	"maps"
)

// A run may change a Secret, and end before its readers have new Pods. The next run then finds no change. So a run first
// marks each of these workloads, with the count of restarts that it is going to reach. The marks stay until a run
// succeeds. A run that doesn't wait keeps its own marks even then.

type dueRestart struct {
	count     int
	isAwaited bool
}

// ExpectRestart notes that the run is going to replace the outdated Pods of a workload. The next WriteAhead stores that.
func (s *Session) ExpectRestart(uid string, count int, isAwaited bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.dueRestarts == nil {
		s.dueRestarts = map[string]dueRestart{}
	}
	s.dueRestarts[shortenUID(uid)] = dueRestart{count, isAwaited}
	s.hasUnsavedNewObjects = true
}

func (s *Session) listDueRestarts(result string) map[string]int {
	due := map[string]int{}
	if result != ResultDone {
		maps.Copy(due, s.record.LastRun.DueRestarts)
	}
	for uid, own := range s.dueRestarts {
		if result != ResultDone || !own.isAwaited {
			due[uid] = own.count
		}
	}
	if len(due) == 0 {
		return nil
	}
	return due
}

// FindDueRestart returns the count of the mark for a workload, or 0.
func (r *Record) FindDueRestart(uid string) int { return r.LastRun.DueRestarts[shortenUID(uid)] }
