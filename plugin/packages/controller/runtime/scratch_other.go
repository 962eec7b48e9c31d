//go:build !unix

package runtime

import (
	"errors"
	"os"
)

// errNoLocks is returned on systems without file locks that end with the process. Hooks
// can't run there either.
var errNoLocks = errors.New("packages can only run on Linux and macOS")

func tryLock(string) (file *os.File, held bool, err error) { return nil, false, errNoLocks }

func waitLock(string) (*os.File, error) { return nil, errNoLocks }
