package recording

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Limits of a Store.
const (
	runsPerHook   = 5
	oldest        = 24 * time.Hour
	maxStoreBytes = 16 << 20
)

// Store keeps the last runs of each hook in memory, and its last failed run. The zero value is
// ready to use, and safe for concurrent use.
type Store struct {
	mu   sync.Mutex
	apps map[string]*history
	size int
}

type history struct {
	runs         []kept
	number, size int
}

// kept is a record as JSON, which needs far less memory than maps.
type kept struct {
	number int
	hook   string
	began  time.Time
	failed bool
	data   []byte
}

// Add stores a run of an application and returns its number.
func (s *Store) Add(name string, run report.RecordedRun) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.apps == nil {
		s.apps = map[string]*history{}
	}
	if s.apps[name] == nil {
		s.apps[name] = &history{}
	}
	h := s.apps[name]
	h.number++
	run.Number = h.number
	data, err := json.Marshal(run)
	if len(data) > maxInputBytes {
		run.Input = nil
		run.Result.Operations = nil
		run.Result.Values = nil
		data, err = json.Marshal(run)
	}
	if err != nil {
		return run.Number, err
	}
	h.runs = append(h.runs, kept{run.Number, run.Hook, run.Began, run.Result.Failure() != "", data})
	h.size += len(data)
	s.size += len(data)
	s.trim(h, run.Began)
	for s.size > maxStoreBytes {
		s.drop(s.largest(), 0)
	}
	return run.Number, nil
}

// trim drops the runs beyond the limits of number and age.
func (s *Store) trim(h *history, now time.Time) {
	count := map[string]int{}
	failed := map[string]bool{}
	for i := len(h.runs) - 1; i >= 0; i-- {
		k := h.runs[i]
		count[k.hook]++
		if (count[k.hook] > runsPerHook && (!k.failed || failed[k.hook])) || now.Sub(k.began) > oldest {
			s.drop(h, i)
		}
		failed[k.hook] = failed[k.hook] || k.failed
	}
}

// largest returns the history that uses the most memory, so that one application can't push
// out the runs of others.
func (s *Store) largest() *history {
	most := &history{}
	for _, h := range s.apps {
		if h.size > most.size {
			most = h
		}
	}
	return most
}

func (s *Store) drop(h *history, i int) {
	h.size -= len(h.runs[i].data)
	s.size -= len(h.runs[i].data)
	h.runs = slices.Delete(h.runs, i, i+1)
}

// Runs returns the runs of an application, the newest last. A number other than 0 selects one run.
func (s *Store) Runs(name string, number int, now time.Time) ([]report.RecordedRun, error) {
	all := []report.RecordedRun{}
	for _, k := range s.listKept(name, now) {
		if number != 0 && k.number != number {
			continue
		}
		var run report.RecordedRun
		decoder := json.NewDecoder(bytes.NewReader(k.data))
		decoder.UseNumber()
		if err := decoder.Decode(&run); err != nil {
			return nil, fmt.Errorf("read run %d: %w", k.number, err)
		}
		all = append(all, run)
	}
	return all, nil
}

func (s *Store) listKept(name string, now time.Time) []kept {
	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.apps[name]
	if h == nil {
		return nil
	}
	s.trim(h, now)
	return slices.Clone(h.runs)
}

// Forget drops the runs of an application.
func (s *Store) Forget(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.apps[name]
	if h != nil {
		s.size -= h.size
		delete(s.apps, name)
	}
}
