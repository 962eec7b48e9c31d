package bundle

import (
	"debug/buildinfo"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	// CompiledHooksFile is the program that Deckhouse's build compiles from the Go sources in hooks/.
	CompiledHooksFile = "hooks/batchhooks"
	// usualSourceDir has those sources in Deckhouse's layout.
	usualSourceDir = "hooks/batch"
	// builtFromFiles is the import path of a program after "go build main.go".
	builtFromFiles = "command-line-arguments"
)

var (
	mainPackage = regexp.MustCompile(`(?m)^package main\b`)
	ignoredFile = regexp.MustCompile(`(?m)^//go:build (ignore|tools)\s*$`)
	moduleLine  = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`)
)

// GoProgram is a main package below hooks/. Its paths are those in the bundle.
type GoProgram struct {
	Dir string
	// File is the path of the compiled program, or "" if that is unknown, as for a generator beside the hooks.
	File string
	// IsMissing means that File doesn't exist. IsOutdated means that it is older than its sources.
	IsMissing, IsOutdated bool
}

// GoPrograms lists the main packages below hooks/. It alone decides whether a program is missing or outdated.
func (b *Bundle) GoPrograms() []GoProgram {
	files := b.findGoFiles()
	var programs []GoProgram
	for _, dir := range files.mains {
		programs = append(programs, GoProgram{Dir: dir, File: b.findProgramBuiltFrom(dir, files.compiled)})
	}
	hasFile := func(p GoProgram) bool { return p.File != "" }
	if len(programs) > 0 && !slices.ContainsFunc(programs, hasFile) {
		usual := max(0, slices.Index(files.mains, usualSourceDir))
		programs[usual].File = b.findDefaultProgram(files)
	}
	for i, p := range programs {
		isCompiled := slices.Contains(files.compiled, p.File)
		programs[i].IsMissing = hasFile(p) && !isCompiled
		programs[i].IsOutdated = isCompiled && b.HasFileTimes && files.hasNewerSource(p)
	}
	return programs
}

type goFiles struct {
	// mains are directories. sources and compiled are files.
	mains, sources, compiled []string
	times                    map[string]time.Time
}

// findGoFiles skips files that can't be read, because the loader of hooks reports them.
func (b *Bundle) findGoFiles() goFiles {
	files := goFiles{times: map[string]time.Time{}}
	_ = fs.WalkDir(b.FS, "hooks", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil //nolint:nilerr // see above
		}
		if Hidden(name) {
			return skip(entry)
		}
		info, err := fs.Stat(b.FS, name)
		if err == nil && info.Mode().IsRegular() {
			b.addGoFile(&files, name, info)
		}
		return nil
	})
	slices.Sort(files.mains)
	files.mains = slices.Compact(files.mains)
	return files
}

func (b *Bundle) addGoFile(files *goFiles, name string, info fs.FileInfo) {
	files.times[name] = info.ModTime()
	isInLibrary := slices.ContainsFunc(strings.Split(path.Dir(name), "/"), isLibrary)
	switch {
	case path.Base(name) == "go.mod":
		files.sources = append(files.sources, name)
	case path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go"):
		files.sources = append(files.sources, name)
		if !isInLibrary && b.isMainFile(name) {
			files.mains = append(files.mains, path.Dir(name))
		}
	case path.Ext(name) == "" && info.Mode()&0o100 != 0 && !isInLibrary:
		if name == CompiledHooksFile || b.readStart(name, 2) != "#!" {
			files.compiled = append(files.compiled, name)
		}
	}
}

// isMainFile also accepts a main.go with a broken package clause, so that the compiler can report it.
func (b *Bundle) isMainFile(name string) bool {
	text := b.readStart(name, maxFile)
	isBroken := path.Base(name) == "main.go" && !strings.Contains("\n"+text, "\npackage ")
	return (isBroken || mainPackage.MatchString(text)) && !ignoredFile.MatchString(text)
}

// hasNewerSource counts all sources except those of other programs.
func (f goFiles) hasNewerSource(p GoProgram) bool {
	return slices.ContainsFunc(f.sources, func(source string) bool {
		owner := p.Dir
		for _, dir := range f.mains { // sorted, so the innermost one is last
			if strings.HasPrefix(source, dir+"/") {
				owner = dir
			}
		}
		return owner == p.Dir && f.times[source].After(f.times[p.File])
	})
}

// findProgramBuiltFrom returns the program whose build information names a directory, or "".
func (b *Bundle) findProgramBuiltFrom(dir string, compiled []string) string {
	suffix := "/" + b.findImportPath(dir)
	for _, file := range compiled {
		if strings.HasSuffix("/"+b.readMainPath(file), suffix) {
			return file
		}
	}
	return ""
}

// findImportPath returns only the end of the import path if go.mod is outside hooks/.
func (b *Bundle) findImportPath(dir string) string {
	for root := dir; root != "."; root = path.Dir(root) {
		if match := moduleLine.FindStringSubmatch(b.readStart(root+"/go.mod", maxFile)); match != nil {
			return match[1] + strings.TrimPrefix(dir, root)
		}
	}
	return dir
}

func (b *Bundle) findDefaultProgram(files goFiles) string {
	if len(files.compiled) == 0 || slices.Contains(files.compiled, CompiledHooksFile) {
		return CompiledHooksFile
	}
	isOnlyPair := len(files.mains) == 1 && len(files.compiled) == 1
	if isOnlyPair && b.readMainPath(files.compiled[0]) == builtFromFiles {
		return files.compiled[0]
	}
	return ""
}

// readMainPath returns the import path of a compiled program, or "" unless it is a Go program.
func (b *Bundle) readMainPath(file string) string {
	in, err := b.FS.Open(file)
	if err != nil {
		return ""
	}
	defer func() { _ = in.Close() }() // it was only read
	program, canSeek := in.(io.ReaderAt)
	if !canSeek {
		return ""
	}
	info, err := buildinfo.Read(program)
	if err != nil {
		return ""
	}
	return info.Path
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
	info, err := fs.Stat(b.FS, name)
	if err != nil || !info.Mode().IsRegular() { // opening a pipe would block
		return ""
	}
	in, err := b.FS.Open(name)
	if err != nil {
		return ""
	}
	defer func() { _ = in.Close() }() // it was only read
	data, _ := io.ReadAll(io.LimitReader(in, maxBytes))
	return string(data)
}
