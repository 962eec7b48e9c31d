package e2e

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// scriptsPerControlplane limits what scripts leave on one control plane. The objects of all scripts
// would make the last ones a third slower.
const scriptsPerControlplane = 50

// start starts another control plane in a directory, and returns its site.
func (s site) start(dir string, flags ...string) (site, error) {
	var stderr strings.Builder
	command := exec.Command(filepath.Join(s.bin, "controlplane"), "start", "--dir", dir, "--max-age", "30m", "--timeout", "5m")
	command.Args = append(command.Args, flags...)
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		return site{}, fmt.Errorf("start a control plane: %w\n%s", err, &stderr)
	}
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	s.controlplane = dir
	s.kubeconfig = lines[len(lines)-1]
	s.started = time.Now()
	return s, nil
}

func (s site) stop() error {
	if out, err := exec.Command(filepath.Join(s.bin, "controlplane"), "stop", "--dir", s.controlplane).CombinedOutput(); err != nil {
		return fmt.Errorf("stop the control plane: %w\n%s", err, out)
	}
	return nil
}

// ensureRecordNamespace creates the namespace tazuna, unless another test has done so.
func (s site) ensureRecordNamespace() error {
	out, err := exec.Command(filepath.Join(s.bin, "kubectl"), "create", "namespace", "tazuna", "--kubeconfig", s.kubeconfig).CombinedOutput()
	if err != nil && !strings.Contains(string(out), "AlreadyExists") {
		return fmt.Errorf("create the namespace tazuna: %w\n%s", err, out)
	}
	return nil
}

// startOwn starts a control plane for this test alone.
func (s site) startOwn(t *testing.T) site {
	t.Helper()
	own, err := s.start(t.TempDir())
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, own.stop()) })
	return own
}

// sharedSites gives scripts a control plane to share: first the given one, and then spare ones.
type sharedSites struct {
	mu      sync.Mutex
	given   site
	current site
	scripts int
	// users counts the running scripts of each control plane.
	users map[site]int
}

func newSharedSites(t *testing.T, given site) *sharedSites {
	t.Helper()
	shared := &sharedSites{given: given, current: given, users: map[site]int{}}
	t.Cleanup(func() { shared.offerIfUnused(shared.current) })
	return shared
}

// take returns the site for a script, which must release it. The site has the namespace tazuna, so
// that no script depends on which one runs first.
func (s *sharedSites) take() (site, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.scripts == scriptsPerControlplane {
		next, err := s.given.spare.take(s.given)
		if err != nil {
			return site{}, err
		}
		s.offerIfUnused(s.current)
		s.current, s.scripts = next, 0
	}
	if s.scripts == 0 {
		if err := s.current.ensureRecordNamespace(); err != nil {
			return site{}, err
		}
	}
	s.scripts++
	s.users[s.current]++
	return s.current, nil
}

func (s *sharedSites) release(taken site) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.users[taken]--
	if taken != s.current {
		s.offerIfUnused(taken)
	}
}

func (s *sharedSites) offerIfUnused(old site) {
	if old != s.given && s.users[old] == 0 {
		s.given.spare.offer(old)
	}
}
