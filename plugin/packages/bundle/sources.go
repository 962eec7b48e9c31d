package bundle

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"strings"
)

// CompiledHooksFile is the program that Deckhouse's build compiles from the Go sources in hooks/.
const CompiledHooksFile = "hooks/batchhooks"

// UnbuiltImages maps the names of images without a digest to their directories in images/.
func (b *Bundle) UnbuiltImages() map[string]string {
	unbuilt := map[string]string{}
	for _, recipe := range []string{"Dockerfile", "werf.inc.yaml"} {
		files, _ := fs.Glob(b.FS, "images/*/"+recipe) // only fails for an invalid pattern
		for _, file := range files {
			dir := path.Dir(file)
			if !Hidden(dir) && b.Digests[camelCase(path.Base(dir))] == "" {
				unbuilt[camelCase(path.Base(dir))] = dir
			}
		}
	}
	return unbuilt
}

var wordStart = regexp.MustCompile(`[-_][a-zA-Z0-9]`)

// camelCase converts my-server to myServer.
func camelCase(name string) string {
	return wordStart.ReplaceAllStringFunc(name, func(start string) string { return strings.ToUpper(start[1:]) })
}

// WithPlaceholders returns a copy of the bundle with a placeholder digest for each unbuilt image.
// No registry has these images, so never apply the objects of the copy.
func (b *Bundle) WithPlaceholders() *Bundle {
	c := *b
	c.Digests = map[string]string{}
	maps.Copy(c.Digests, b.Digests)
	for name := range b.UnbuiltImages() {
		sum := sha256.Sum256([]byte(name))
		c.Digests[name] = fmt.Sprintf("sha256:%064x", sum[:4])
	}
	return &c
}

var mainPackage = regexp.MustCompile(`(?m)^package main\b`)

// UncompiledHooks returns the directory of a Go program in hooks/, unless hooks/ also has a
// compiled program. Otherwise it returns "". It skips files that can't be read, because the loader
// of hooks reports them.
func (b *Bundle) UncompiledHooks() string {
	source := ""
	compiled := false
	_ = fs.WalkDir(b.FS, "hooks", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil //nolint:nilerr // see above
		}
		if Hidden(name) || (entry.IsDir() && isLibrary(entry.Name())) {
			return skip(entry)
		}
		info, err := fs.Stat(b.FS, name)
		switch {
		case err != nil || !info.Mode().IsRegular():
		case path.Ext(name) == ".go":
			if source == "" && !strings.HasSuffix(name, "_test.go") && mainPackage.MatchString(b.readStart(name, maxFile)) {
				source = path.Dir(name)
			}
		case path.Ext(name) == "" && info.Mode()&0o100 != 0:
			compiled = compiled || name == CompiledHooksFile || b.readStart(name, 2) != "#!"
		}
		return nil
	})
	if compiled {
		return ""
	}
	return source
}

func isLibrary(dir string) bool { return dir == "lib" || dir == "venv" || dir == "vendor" }

func skip(entry fs.DirEntry) error {
	if entry.IsDir() {
		return fs.SkipDir
	}
	return nil
}

// readStart returns the first bytes of a file, as far as they can be read.
func (b *Bundle) readStart(name string, maxBytes int64) string {
	in, err := b.FS.Open(name)
	if err != nil {
		return ""
	}
	defer func() { _ = in.Close() }() // it was only read
	data, _ := io.ReadAll(io.LimitReader(in, maxBytes))
	return string(data)
}
