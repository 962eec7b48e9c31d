package builder

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// noteDeprecatedFields names the deprecated fields of a kustomization.
func (r *reading) noteDeprecatedFields(file string, root *yamlio.Node) {
	for _, field := range []struct{ name, successor string }{
		{"bases", "resources"},
		{"commonLabels", "labels"},
		{"imageTags", "images"},
		{"patchesJson6902", "patches"},
		{"patchesStrategicMerge", "patches"},
		{"vars", "replacements"},
	} {
		if findValue(root, foldKey(field.name)) != nil {
			r.deprecations = append(r.deprecations, object.Warning{
				Origin:   object.Origin{File: file},
				Text:     fmt.Sprintf("kustomize has deprecated %s: use %s", field.name, field.successor),
				IsDetail: true,
			})
		}
	}
}

// deprecationNotice matches a line that kustomize writes to os.Stderr. It has no option to turn that off.
var deprecationNotice = regexp.MustCompile(`# Warning: '\w+' is deprecated\..*\n`)

// stderrFilter has a pipe that leads to the real os.Stderr. The pipe is never closed, because a credential plugin
// that is set up during a build keeps it.
var stderrFilter struct {
	sync.Mutex
	pipe *os.File
}

// hideDeprecationNotices filters os.Stderr until the caller calls restore.
func hideDeprecationNotices() (restore func()) {
	stderrFilter.Lock()
	original := os.Stderr
	if stderrFilter.pipe == nil {
		reader, writer, err := os.Pipe()
		if err != nil { // the notices stay visible
			return stderrFilter.Unlock
		}
		stderrFilter.pipe = writer
		go copyWithoutNotices(original, reader)
	}
	os.Stderr = stderrFilter.pipe
	return func() {
		os.Stderr = original
		stderrFilter.Unlock()
	}
}

// maxPipeBytes is the capacity of a pipe. A read of this size splits no notice.
const maxPipeBytes = 64 << 10

// copyWithoutNotices doesn't wait for the end of a line, since a prompt has none.
func copyWithoutNotices(to io.Writer, from io.Reader) {
	buffer := make([]byte, maxPipeBytes)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		_, _ = to.Write(deprecationNotice.ReplaceAll(buffer[:n], nil)) // writers would block if the copy ended
	}
}
