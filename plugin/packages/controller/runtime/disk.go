package runtime

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
)

// disk manages the directories of bundles:
//
//	ROOT/apps/deployed/NAMESPACE.INSTANCE     a link to the bundle of an application
//	ROOT/apps/versions/REPOSITORY/PACKAGE/VERSION@DIGEST
//	ROOT/tmp                                  a Scratch for each process
type disk struct {
	root    string
	scratch *Scratch
	// owned means that close also removes the scratch directory.
	owned bool
	mu    sync.Mutex
}

const dirMode = 0o700 // hooks are programs, and files of packages may hold secrets

// openDisk creates the directories. If scratch is nil, it also creates a scratch directory.
func openDisk(root string, scratch *Scratch) (*disk, error) {
	full, err := filepath.Abs(root)
	if err != nil {
		return nil, fmt.Errorf("package directory %s: %w", root, err)
	}
	d := &disk{root: full, scratch: scratch, owned: scratch == nil}
	for _, dir := range []string{d.deployedDir(), d.versionsDir()} {
		if err := os.MkdirAll(dir, dirMode); err != nil {
			return nil, fmt.Errorf("package directory: %w", err)
		}
	}
	if d.owned {
		d.scratch, err = OpenScratch(root)
		if err != nil {
			return nil, err
		}
	}
	return d, nil
}

func (d *disk) close() error {
	if !d.owned {
		return nil
	}
	return d.scratch.Close()
}

func (d *disk) deployedDir() string { return filepath.Join(d.root, "apps", "deployed") }
func (d *disk) versionsDir() string { return filepath.Join(d.root, "apps", "versions") }
func (d *disk) tempDir() string     { return d.scratch.Dir() }

// linkPath returns the path of an application's link.
func (d *disk) linkPath(name string) string { return filepath.Join(d.deployedDir(), name) }

// packageDir returns the directory for all versions of a package in a repository.
func (d *disk) packageDir(of Desired) string {
	return filepath.Join(d.versionsDir(), escapeName(of.Repository), escapeName(of.Package))
}

// escapeName turns a name into a single path element.
func escapeName(name string) string {
	name = strings.NewReplacer("/", "_", string(filepath.Separator), "_").Replace(name)
	if name == "" || name[0] == '.' {
		return "_" + name
	}
	return name
}

// put stores a downloaded package as the bundle of an application, and closes it.
func (d *disk) put(of Desired, p *source.Package) (dir string, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	defer func() { err = errors.Join(err, p.Close()) }()
	dir = p.Origin.Directory
	if dir == "" {
		_, digest, _ := strings.Cut(p.Origin.Digest, ":")
		dir = filepath.Join(d.packageDir(of), escapeName(of.Version)+"@"+digest)
		if err := os.MkdirAll(filepath.Dir(dir), dirMode); err != nil {
			return "", err
		}
		if _, err := os.Stat(dir); err != nil {
			if err := os.Rename(p.Dir, dir); err != nil {
				return "", fmt.Errorf("store package %s: %w", p.Origin, err)
			}
		}
	}
	if err := d.setLink(of.InstanceName(), dir); err != nil {
		return "", err
	}
	return dir, nil
}

// setLink atomically changes the link of an application.
func (d *disk) setLink(name, dir string) error {
	fresh := filepath.Join(d.tempDir(), "link-"+name)
	err := os.Remove(fresh)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := os.Symlink(dir, fresh); err != nil {
		return err
	}
	return os.Rename(fresh, d.linkPath(name))
}

// find returns the bundle that the link of an application points to, if it has the desired
// package and version.
func (d *disk) find(of Desired) (dir string, ok bool) {
	dir, err := os.Readlink(d.linkPath(of.InstanceName()))
	if err != nil {
		return "", false
	}
	isOfVersion := filepath.Dir(dir) == d.packageDir(of) &&
		strings.HasPrefix(filepath.Base(dir), escapeName(of.Version)+"@")
	if !isOfVersion {
		return "", false
	}
	info, err := os.Stat(dir)
	return dir, err == nil && info.IsDir()
}

// remove deletes the link of an application.
func (d *disk) remove(name string) error {
	err := os.Remove(d.linkPath(name))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// listLinked lists the applications that have a link.
func (d *disk) listLinked() ([]string, error) {
	entries, err := os.ReadDir(d.deployedDir())
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names, err
}

// deleteUnused deletes bundles that have no link and aren't in use.
func (d *disk) deleteUnused(inUse []string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	names, err := d.listLinked()
	if err != nil {
		return err
	}
	used := map[string]bool{}
	for _, dir := range inUse {
		used[dir] = true
	}
	for _, name := range names {
		if dir, err := os.Readlink(d.linkPath(name)); err == nil {
			used[dir] = true
		}
	}
	bundles, err := filepath.Glob(filepath.Join(escapeGlob(d.versionsDir()), "*", "*", "*"))
	if err != nil {
		return err
	}
	var faults []error
	for _, dir := range bundles {
		if !used[dir] {
			faults = append(faults, os.RemoveAll(dir))
		}
	}
	return errors.Join(faults...)
}

// escapeGlob escapes a path for filepath.Glob.
func escapeGlob(path string) string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`).Replace(path)
}
