package chart

import (
	"bytes"
	"fmt"
	"path"
	"regexp"
	"slices"

	"helm.sh/helm/v4/pkg/chart/common"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"k8s.io/apimachinery/pkg/util/sets"
)

// For a checksum, charts render a file a second time, so Helm hashes other random text than the file's objects have. Here
// such a file repeats its random text. Its checksum then only changes with its objects.

const (
	enterFunc = "tazunaEnter"
	leaveFunc = "tazunaLeave"
)

// hashedFile finds the file in a line such as: include (print $.Template.BasePath "/secret.yaml") . | sha256sum.
var hashedFile = regexp.MustCompile(`BasePath[^\n}]*?([\w.-]+\.ya?ml)"[^\n}]*\|\s*\w+sum\b`)

// markHashedFiles makes each hashed file of a chart and its sub-charts report its start and its end.
func markHashedFiles(c *helmchart.Chart) {
	hashed := sets.New[string]()
	for _, t := range c.Templates {
		if bytes.Contains(t.Data, []byte("BasePath")) {
			for _, match := range hashedFile.FindAllSubmatch(t.Data, -1) {
				hashed.Insert(string(match[1]))
			}
		}
	}
	c.Templates = slices.Clone(c.Templates)
	for i, t := range c.Templates {
		if hashed.Has(path.Base(t.Name)) {
			data := fmt.Appendf(nil, "{{%s %q}}%s{{%s}}", enterFunc, c.ChartFullPath()+"/"+t.Name, t.Data, leaveFunc)
			c.Templates[i] = &common.File{Name: t.Name, Data: data}
		}
	}
	for _, child := range c.Dependencies() {
		markHashedFiles(child)
	}
}

// hashedCall identifies a call of a random function in each rendering of a hashed file.
type hashedCall struct {
	file string
	// number counts the calls since the start of the file. signature has the name of the function and the length of its result.
	number    int
	signature string
}

// hashedRendering has the signatures of the calls in one rendering of a hashed file.
type hashedRendering struct {
	file  string
	calls []string
}

// hashedFiles remembers the random text of hashed files during one render.
type hashedFiles struct {
	// open has the files that are being rendered, and ended the last rendering of each file.
	open  []hashedRendering
	ended map[string]hashedRendering
	texts map[hashedCall]string
	// uneven has the files whose renderings make different calls, such as a helper that keeps its password in .Values.
	uneven sets.Set[string]
}

func newHashedFiles(uneven sets.Set[string]) hashedFiles {
	return hashedFiles{ended: map[string]hashedRendering{}, texts: map[hashedCall]string{}, uneven: uneven.Clone()}
}

func (h *hashedFiles) enter(file string) string {
	h.open = append(h.open, hashedRendering{file: file})
	return ""
}

func (h *hashedFiles) leave() string {
	if len(h.open) == 0 {
		return ""
	}
	current := h.open[len(h.open)-1]
	h.open = h.open[:len(h.open)-1]
	earlier := h.ended[current.file]
	bothHaveCalls := len(earlier.calls) > 0 && len(current.calls) > 0
	if bothHaveCalls && !slices.Equal(earlier.calls, current.calls) {
		h.uneven.Insert(current.file)
	}
	if len(current.calls) > 0 {
		h.ended[current.file] = current
	}
	return ""
}

// repeat returns the text of the same call in an earlier rendering of the current file, or else that of generate.
func (h *hashedFiles) repeat(signature string, generate func() string) string {
	if len(h.open) == 0 {
		return generate()
	}
	current := &h.open[len(h.open)-1]
	current.calls = append(current.calls, signature)
	call := hashedCall{file: current.file, number: len(current.calls), signature: signature}
	if _, isKnown := h.texts[call]; !isKnown || h.uneven.Has(current.file) {
		h.texts[call] = generate()
	}
	return h.texts[call]
}
