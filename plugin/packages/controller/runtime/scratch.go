package runtime

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
)

// lockFile is in the scratch directory of each process. The process holds a lock on it
// until it ends.
const lockFile = "lock"

// Scratch is the temporary directory of this process, below ROOT/tmp. It holds packages
// that are being unpacked and files of running hooks. While it is open, other processes
// don't delete it.
type Scratch struct {
	parent, dir string
	lock        *os.File
}

// OpenScratch creates a directory below root, which is Options.Dir. The caller must close
// it.
func OpenScratch(root string) (s *Scratch, err error) {
	full, err := filepath.Abs(root)
	if err != nil {
		return nil, fmt.Errorf("package directory %s: %w", root, err)
	}
	s = &Scratch{parent: filepath.Join(full, "tmp")}
	if err := os.MkdirAll(s.parent, dirMode); err != nil {
		return nil, fmt.Errorf("package directory: %w", err)
	}
	unlock, err := s.lockParent()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	s.dir, err = os.MkdirTemp(s.parent, "process-")
	if err != nil {
		return nil, fmt.Errorf("package directory: %w", err)
	}
	lock, held, err := tryLock(filepath.Join(s.dir, lockFile))
	if err == nil && !held {
		err = errors.New("another process holds the lock")
	}
	if err != nil {
		return nil, errors.Join(lockError(s.dir, err), os.RemoveAll(s.dir))
	}
	s.lock = lock
	return s, nil
}

// Dir returns the path of the directory.
func (s *Scratch) Dir() string { return s.dir }

// Close deletes the directory. It also ends processes that hooks have left running outside
// their process group.
func (s *Scratch) Close() error {
	_, err := process.EndStrays(s.dir)
	return errors.Join(err, os.RemoveAll(s.dir), s.lock.Close())
}

// lockParent keeps other processes from creating or clearing directories until unlock is
// called. It is necessary because a directory is created before it is locked.
func (s *Scratch) lockParent() (unlock func() error, err error) {
	file, err := waitLock(filepath.Join(s.parent, lockFile))
	if err != nil {
		return nil, lockError(s.parent, err)
	}
	return file.Close, nil
}

// lockError explains that the file system must support file locks, which some network file
// systems don't.
func lockError(dir string, err error) error {
	return fmt.Errorf("lock %s: %w: bundles need a file system that supports file locks", dir, err)
}

// deleteAbandoned deletes the directories of killed processes, because they may contain values of
// applications. Before that, it ends hooks that are still running there.
func (s *Scratch) deleteAbandoned(log *slog.Logger) (err error) {
	unlock, err := s.lockParent()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	entries, err := os.ReadDir(s.parent)
	faults := []error{err}
	for _, e := range entries {
		path := filepath.Join(s.parent, e.Name())
		if path == s.dir || e.Name() == lockFile {
			continue
		}
		faults = append(faults, clearLeft(path, e.IsDir(), log))
	}
	return errors.Join(faults...)
}

// clearLeft deletes one directory unless its process is still running.
func clearLeft(path string, isDir bool, log *slog.Logger) error {
	if isDir {
		lock, held, err := tryLock(filepath.Join(path, lockFile))
		if err != nil {
			return err
		}
		if !held {
			return nil
		}
		defer lock.Close()
		ended, err := process.EndStrays(path)
		if ended > 0 {
			log.Warn("stopped hook processes left behind by a killed controller", "processes", ended)
		}
		if err != nil {
			return err
		}
	}
	return os.RemoveAll(path)
}
