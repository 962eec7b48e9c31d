package git

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// newMissingObjectError is for a partial clone, or a shallow submodule. In a partial clone, a plain git fetch sees that
// it has the commit, and does nothing.
func (r *repository) newMissingObjectError() error {
	return r.newMissingContentError("fetch --refetch --no-filter")
}

func (r *repository) newMissingLFSError() error { return r.newMissingContentError("lfs fetch") }

// newMissingContentError names the command that downloads the content of the revision.
func (r *repository) newMissingContentError(subcommand string) error {
	return fmt.Errorf("its old content isn't in this clone: run `git%s %s %s %s`",
		r.formatDirectoryFlag(), subcommand, shell.Quote(r.findRemote()), r.commit)
}

// formatDirectoryFlag returns "" if the working directory is the root of the repository.
func (r *repository) formatDirectoryFlag() string {
	here, err := os.Stat(".")
	if err == nil && isSameFile(here, r.root) {
		return ""
	}
	return " -C " + shell.Quote(filepath.ToSlash(r.root))
}

// findRemote returns origin, unless the repository has only other remotes.
func (r *repository) findRemote() string {
	const usual = "origin"
	list, err := r.readLine("remote")
	remotes := strings.Fields(list)
	if err != nil || len(remotes) == 0 || slices.Contains(remotes, usual) {
		return usual
	}
	return remotes[0]
}
