package chart

import (
	"bytes"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"
)

// ListVendored returns the sub-charts in charts/ that have a name.
func (c *Chart) ListVendored(name string) (all []*Chart) {
	for _, child := range c.loaded.Dependencies() {
		if child.Name() != name {
			continue
		}
		var files []File
		for _, f := range child.Raw {
			files = append(files, File{Name: f.Name, Data: f.Data})
		}
		all = append(all, &Chart{
			files:    files,
			metadata: toMetadata(child),
			loaded:   child,
			texts:    textsOf(child, false),
		})
	}
	return all
}

// FindChangedFile returns a file in which two copies of a chart differ, or "". It ignores their sub-charts.
func (c *Chart) FindChangedFile(other *Chart) string {
	if c.metadata.Version != other.metadata.Version || c.metadata.AppVersion != other.metadata.AppVersion {
		return "Chart.yaml"
	}
	own := c.indexOwnFiles()
	theirs := other.indexOwnFiles()
	for _, name := range sets.List(sets.KeySet(own).Union(sets.KeySet(theirs))) {
		if !bytes.Equal(own[name], theirs[name]) {
			return name
		}
	}
	return ""
}

// indexOwnFiles leaves out sub-charts, and the files that helm package rewrites.
func (c *Chart) indexOwnFiles() map[string][]byte {
	files := map[string][]byte{}
	for _, f := range c.loaded.Raw {
		metadataFiles := []string{"Chart.yaml", "Chart.lock", "requirements.lock"}
		if !strings.HasPrefix(f.Name, "charts/") && !slices.Contains(metadataFiles, f.Name) {
			files[f.Name] = f.Data
		}
	}
	return files
}
