package lint

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func TestHooksForOtherSystemsAreFound(t *testing.T) {
	file := func(mode fs.FileMode, header string) *fstest.MapFile {
		return &fstest.MapFile{Mode: mode, Data: append([]byte(header), make([]byte, 64)...)}
	}
	linux := "\x7fELF\x02\x01\x01" + strings.Repeat("\x00", 11)
	b := &bundle.Bundle{FS: fstest.MapFS{
		"hooks/bsd":        file(0o755, "\x7fELF\x02\x01\x01\x09"),
		"hooks/mac":        file(0o755, "\xcf\xfa\xed\xfe"),
		"hooks/win.exe":    file(0o644, "MZ\x90"),
		"hooks/linux":      file(0o755, linux+"\x3e"),
		"hooks/arm":        file(0o755, linux+"\xb7"),
		"hooks/script":     file(0o755, "#!/bin/sh\n"),
		"hooks/Data.class": file(0o644, "\xca\xfe\xba\xbe"),
		"hooks/lib/tool":   file(0o755, "\xcf\xfa\xed\xfe"),
	}}
	var found []string
	for _, f := range FindForeignHooks(b, report.Error) {
		found = append(found, f.File+" "+strings.Fields(f.Text)[5])
		assert.Contains(t, f.Text, "GOOS=linux GOARCH=amd64 go build")
	}
	assert.Equal(t, []string{"hooks/arm AARCH64,", "hooks/bsd FREEBSD,", "hooks/mac macOS,", "hooks/win.exe Windows,"}, found)
}
