package process

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

const (
	// strayLooks limits how often EndStrays searches again for processes that were started in
	// the meantime.
	strayLooks = 20
	strayGap   = 5 * time.Millisecond
)

// EndStrays kills processes that hooks of an earlier run of this program left behind. It finds
// them by their environment: a variable has a path below dir, which only the earlier run used.
// It returns the number of processes. It doesn't find processes that changed their environment,
// or those of other users.
func EndStrays(dir string) (ended int, err error) {
	seen := map[int]bool{}
	for range strayLooks { // a process may start another before it is killed
		strays, err := straysOf(dir)
		if err != nil {
			return len(seen), err
		}
		if len(strays) == 0 {
			return len(seen), nil
		}
		var faults []error
		for _, pid := range strays {
			seen[pid] = true
			err := syscall.Kill(pid, syscall.SIGKILL)
			if err != nil && !errors.Is(err, syscall.ESRCH) {
				faults = append(faults, fmt.Errorf("kill process %d, which a hook left behind: %w", pid, err))
			}
		}
		if err := errors.Join(faults...); err != nil {
			return len(seen), err
		}
		time.Sleep(strayGap)
	}
	return len(seen), fmt.Errorf("leftover hook processes in %s start new processes as fast as they are killed", dir)
}

// straysOf lists the processes to kill. It ignores zombies, because they have no environment.
func straysOf(dir string) ([]int, error) {
	all, err := os.ReadDir("/proc")
	if err != nil {
		return nil, fmt.Errorf("list leftover hook processes: %w", err)
	}
	marker := []byte("=" + filepath.Clean(dir) + "/")
	var strays []int
	for _, entry := range all {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil || pid == os.Getpid() {
			continue
		}
		environ, err := os.ReadFile(filepath.Join("/proc", entry.Name(), "environ"))
		if err == nil && bytes.Contains(environ, marker) { // otherwise the process has ended or belongs to another user
			strays = append(strays, pid)
		}
	}
	return strays, nil
}
