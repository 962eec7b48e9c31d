package e2e

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

const (
	// maxSpareWait is how long an unused control plane waits for the next script. It takes CPU time meanwhile.
	maxSpareWait = 90 * time.Second
	// maxSpareAge keeps a control plane far from its --max-age.
	maxSpareAge = 15 * time.Minute
)

// spareSites passes control planes from one user to the next, since a reset is much cheaper than a start.
type spareSites struct {
	t   *testing.T
	dir string
	// offers has the control planes that wait. ended is closed after the last script.
	offers  chan site
	ended   chan struct{}
	waiting sync.WaitGroup
}

func newSpareSites(t *testing.T) *spareSites {
	t.Helper()
	s := &spareSites{t: t, dir: t.TempDir(), offers: make(chan site), ended: make(chan struct{})}
	t.Cleanup(func() {
		close(s.ended)
		s.waiting.Wait()
	})
	return s
}

// take returns a control plane with the objects of a new one. The caller must offer it afterwards.
func (s *spareSites) take(programs site) (site, error) {
	select {
	case spare := <-s.offers:
		return spare, nil
	default:
		return programs.start(filepath.Join(s.dir, newID("cp")))
	}
}

func (s *spareSites) offer(used site) {
	s.waiting.Go(func() {
		if !s.passOn(used) {
			assert.NoError(s.t, used.stop())
		}
	})
}

// passOn reports whether another user has taken the control plane.
func (s *spareSites) passOn(used site) bool {
	if time.Since(used.started) > maxSpareAge {
		return false
	}
	if err := used.reset(); err != nil {
		s.t.Log(err) // a script may leave its control plane stopped
		return false
	}
	select {
	case s.offers <- used:
		return true
	case <-s.ended:
	case <-time.After(maxSpareWait):
	}
	return false
}

func (s site) reset() error {
	if out, err := exec.Command(filepath.Join(s.bin, "controlplane"), "reset", "--dir", s.controlplane).CombinedOutput(); err != nil {
		return fmt.Errorf("reset the control plane: %w\n%s", err, out)
	}
	return nil
}
