package hook

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// hooksDir is the directory of hooks in a bundle.
const hooksDir = "hooks"

// maxFiles limits the number of files under hooks/.
const maxFiles = 10000

// candidate is an executable file under hooks/.
type candidate struct {
	file   string // slash-separated, within the bundle
	path   string // absolute
	script bool   // begins with #!
}

// mayBatch reports whether the program could be a batch binary: a compiled program without a file extension.
func (c candidate) mayBatch() bool { return !c.script && path.Ext(c.file) == "" }

// finder walks the hooks directory and collects programs, skipped files and failures.
type finder struct {
	root     string // absolute path of the bundle
	found    []candidate
	skipped  []Skipped
	warnings []yamlio.Finding
	failed   []LoadFailure
	visited  int
}

// find lists the executable files of a bundle, sorted by path. A bundle without a hooks
// directory has no hooks.
func find(dir string) (*finder, error) {
	root, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("find hooks: %w", err)
	}
	root, err = filepath.EvalSymlinks(root)
	if err != nil {
		return nil, fmt.Errorf("find hooks: %w", err)
	}
	f := &finder{root: root}
	err = filepath.WalkDir(filepath.Join(root, hooksDir), f.visit)
	if errors.Is(err, fs.ErrNotExist) && f.visited == 0 {
		return f, nil
	}
	if err != nil {
		return nil, fmt.Errorf("find hooks: %w", err)
	}
	return f, nil
}

// Programs lists the files of a bundle that may be hooks, without running them.
func Programs(bundle string) ([]string, error) {
	f, err := find(bundle)
	if err != nil {
		return nil, err
	}
	var files []string
	for _, c := range f.found {
		files = append(files, c.file)
	}
	return files, nil
}

func (f *finder) visit(full string, entry fs.DirEntry, err error) error {
	if err != nil {
		return err
	}
	relative, err := filepath.Rel(f.root, full)
	if err != nil {
		return err
	}
	file := filepath.ToSlash(relative)
	f.visited++
	if f.visited > maxFiles {
		return fmt.Errorf("more than %d files", maxFiles)
	}
	if file == hooksDir {
		if !entry.IsDir() {
			return errors.New("hooks isn't a directory")
		}
		return nil
	}
	if entry.IsDir() {
		return f.directory(file, entry.Name())
	}
	return f.file(file, full, entry)
}

// directory skips hidden directories, and directories with libraries of hooks.
func (f *finder) directory(file, name string) error {
	reason := ""
	switch {
	case strings.HasPrefix(name, "."):
		reason = "hidden directory"
	case name == "lib" || name == "venv":
		reason = "library directory"
	}
	if reason == "" {
		return nil
	}
	f.skip(file, reason)
	return fs.SkipDir
}

func (f *finder) skip(file, reason string) {
	f.skipped = append(f.skipped, Skipped{File: file, Reason: reason})
}

func (f *finder) fail(file, text string) {
	f.failed = append(f.failed, LoadFailure{File: file, Err: errors.New(text)})
}

// kindOf names a file that is neither a regular file nor a directory. Such a file must not be
// opened: opening a pipe blocks until another process opens its other end.
func kindOf(mode fs.FileMode) string {
	switch {
	case mode&fs.ModeNamedPipe != 0:
		return "pipe"
	case mode&fs.ModeSocket != 0:
		return "socket"
	}
	return "device"
}

func (f *finder) file(file, full string, entry fs.DirEntry) error {
	if strings.HasPrefix(entry.Name(), ".") {
		f.skip(file, "hidden file")
		return nil
	}
	target := full
	if entry.Type()&fs.ModeSymlink != 0 {
		resolved, err := filepath.EvalSymlinks(full)
		if err != nil {
			return fmt.Errorf("%s: follow the link: %w", file, err)
		}
		inside, err := filepath.Rel(f.root, resolved)
		if err != nil || !filepath.IsLocal(inside) {
			f.fail(file, "is a link that points outside the package")
			return nil
		}
		target = resolved
	}
	info, err := os.Stat(target)
	if err != nil {
		return err
	}
	switch {
	case info.IsDir():
		f.skip(file, "link to a directory")
		f.warnings = append(f.warnings, yamlio.Finding{
			File: file,
			Text: "is a link to a directory, which isn't followed, so hooks in it are ignored",
		})
		return nil
	case !info.Mode().IsRegular():
		f.fail(file, "wanted a file, found a "+kindOf(info.Mode()))
		return nil
	}
	return f.regular(file, full, info)
}

func (f *finder) regular(file, full string, info fs.FileInfo) error {
	start, err := readHead(full)
	script := strings.HasPrefix(start, "#!")
	if info.Mode().Perm()&0o111 == 0 {
		f.skip(file, "not executable")
		if err == nil && (script || isProgram(start)) {
			f.warnings = append(f.warnings, yamlio.Finding{
				File: file,
				Text: "looks like a hook but is not executable, so it is ignored (use chmod +x)",
			})
		}
		return nil
	}
	if err != nil {
		return err
	}
	f.found = append(f.found, candidate{file: file, path: full, script: script})
	return nil
}

// readHead reads the first bytes of a file.
func readHead(full string) (string, error) {
	in, err := os.Open(full)
	if err != nil {
		return "", err
	}
	defer in.Close()
	start := make([]byte, 4)
	n, err := io.ReadFull(in, start)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return "", err
	}
	return string(start[:n]), nil
}

// isProgram recognizes the first bytes of compiled programs for Linux and macOS.
func isProgram(start string) bool {
	switch start {
	case "\x7fELF", "\xcf\xfa\xed\xfe", "\xce\xfa\xed\xfe", "\xca\xfe\xba\xbe":
		return true
	}
	return false
}
