package process

import (
	"fmt"
	"maps"
	"sync"
	"time"
)

const (
	// leastLook is the minimum time between two checks of the memory of a program. In this
	// time, a program can allocate about 100 MiB more.
	leastLook = 20 * time.Millisecond
	// lookShare limits the cost of checks on systems with many processes. Checks take at most a
	// twentieth of one CPU's time.
	lookShare = 20
)

// Memory limits the memory that the programs of one owner use together. It works only on
// Linux. It is safe for concurrent use. nil means no limit.
type Memory struct {
	limit int64

	mu     sync.Mutex
	groups map[string]map[int]bool // running process groups by owner
}

// NewMemory returns a limit in bytes for each owner. 0 means no limit.
func NewMemory(limit int64) *Memory {
	if limit <= 0 {
		return nil
	}
	return &Memory{limit: limit, groups: map[string]map[int]bool{}}
}

// MemoryLimitError is the cause if Run kills a program because of the memory limit.
type MemoryLimitError struct{ Limit int64 }

// Error returns the limit.
func (e *MemoryLimitError) Error() string {
	return fmt.Sprintf("the hooks of this namespace exceeded their memory limit of %d MiB, and this hook used the most (--hook-memory)",
		e.Limit>>20)
}

// watch checks the memory of a process group until done is closed. It sends an error if the
// groups of the owner exceed the limit and this group uses the most.
func (m *Memory) watch(owner string, group int, done <-chan struct{}) <-chan error {
	if m == nil {
		return nil
	}
	m.enter(owner, group)
	exceeded := make(chan error, 1)
	go func() {
		defer m.leave(owner, group)
		for wait := leastLook; ; {
			select {
			case <-done:
				return
			case <-time.After(wait):
			}
			began := time.Now()
			if m.tooMuch(owner, group) {
				exceeded <- &MemoryLimitError{Limit: m.limit}
				<-done // count its memory until it has ended, so that no second group is killed
				return
			}
			wait = max(leastLook, lookShare*time.Since(began))
		}
	}()
	return exceeded
}

func (m *Memory) enter(owner string, group int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.groups[owner] == nil {
		m.groups[owner] = map[int]bool{}
	}
	m.groups[owner][group] = true
}

func (m *Memory) leave(owner string, group int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.groups[owner], group)
	if len(m.groups[owner]) == 0 {
		delete(m.groups, owner)
	}
}

// tooMuch reports whether the owner exceeds the limit and this group uses the most.
func (m *Memory) tooMuch(owner string, group int) bool {
	m.mu.Lock()
	groups := maps.Clone(m.groups[owner])
	m.mu.Unlock()
	sizes := memoryOf(groups, m.limit)
	var total int64
	for other, size := range sizes {
		total += size
		if size > sizes[group] || (size == sizes[group] && other < group) {
			return false
		}
	}
	return total > m.limit
}
