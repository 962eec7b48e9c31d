package bundle

import (
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestOnlyImagesWithoutADigestGetAPlaceholder(t *testing.T) {
	b := &Bundle{Digests: map[string]string{"built": "sha256:1"}, FS: fstest.MapFS{
		"images/built/Dockerfile": {}, "images/my-server/Dockerfile": {}, "images/db/werf.inc.yaml": {},
		"images/screenshots/a.png": {}, "images/.old/Dockerfile": {},
	}}
	assert.Equal(t, map[string]string{"myServer": "images/my-server", "db": "images/db"}, b.UnbuiltImages())
	digests := b.WithPlaceholders().Digests
	assert.Equal(t, "sha256:1", digests["built"])
	assert.Regexp(t, imageDigest, digests["myServer"])
	assert.NotEqual(t, digests["db"], digests["myServer"])
	assert.Len(t, b.Digests, 1, "the original has no placeholders")
}

func TestProgramIsMissingUnlessCompiled(t *testing.T) {
	source := &fstest.MapFile{Data: []byte("// A hook.\npackage main\n")}
	script := &fstest.MapFile{Data: []byte("#!/bin/sh"), Mode: 0o755}
	program := &fstest.MapFile{Data: []byte("\x7fELF"), Mode: 0o755}
	for name, c := range map[string]struct {
		files fstest.MapFS
		want  string
	}{
		"no hooks":             {fstest.MapFS{}, ""},
		"only sources":         {fstest.MapFS{"hooks/batch/main.go": source}, "hooks/batch"},
		"beside a script":      {fstest.MapFS{"hooks/batch/main.go": source, "hooks/other": script}, "hooks/batch"},
		"not executable":       {fstest.MapFS{"hooks/main.go": source, "hooks/batchhooks": {Data: program.Data}}, "hooks"},
		"compiled":             {fstest.MapFS{"hooks/src/main.go": source, "hooks/members": program}, ""},
		"a script as a result": {fstest.MapFS{"hooks/batch/main.go": source, "hooks/batchhooks": script}, ""},
		"a library":            {fstest.MapFS{"hooks/lib/tool/main.go": source, "hooks/a/a.go": {Data: []byte("package a")}}, ""},
	} {
		missing := ""
		for _, p := range (&Bundle{FS: c.files}).GoPrograms() {
			if p.IsMissing {
				missing += p.Dir
			}
		}
		assert.Equal(t, c.want, missing, name)
	}
}

func TestPackageVersionsIncludePreReleases(t *testing.T) {
	for version, want := range map[string]bool{
		"v1.2.3": true, "v1.2.3-rc.1": true, "v1.2.3-0.my-branch": true,
		"v1.2.3-RC1": false, "v1.2.3-rc-": false, "v1.2.3-": false, "v1.2.3-rc.01": false, "v1.2.3-rc+x": false, "v1.2-rc": false, "1.2.3-rc": false,
	} {
		assert.Equal(t, want, IsPackageVersion(version), version)
	}
}

func TestProgramIsOlderOnlyThanItsOwnSources(t *testing.T) {
	for saved, want := range map[string]bool{
		"hooks/batch/main.go": true, "hooks/batch/go.mod": true, "hooks/batch/a/a.go": true, "hooks/lib/a.go": true,
		"hooks/batch/main_test.go": false, "hooks/a-tool/main.go": false, "hooks/README.md": false,
	} {
		files := fstest.MapFS{saved: {}, CompiledHooksFile: {Mode: 0o755, ModTime: time.Unix(1, 0)}}
		files["hooks/batch/main.go"] = &fstest.MapFile{Data: []byte("package main")}
		files["hooks/a-tool/main.go"] = &fstest.MapFile{Data: []byte("package main")}
		files[saved].ModTime = time.Unix(2, 0)
		programs := []GoProgram{{Dir: "hooks/a-tool"}, {Dir: "hooks/batch", File: CompiledHooksFile, IsOutdated: want}}
		assert.Equal(t, programs, (&Bundle{FS: files, HasFileTimes: true}).GoPrograms(), saved)
		assert.False(t, (&Bundle{FS: files}).GoPrograms()[1].IsOutdated, "the times in an image mean nothing")
	}
}
