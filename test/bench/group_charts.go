package main

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
)

const (
	// chartsInRepository is the number of charts in the group charts. Each has objectsOfChart objects,
	// and versionsOfChart entries in the index.
	chartsInRepository = 20
	objectsOfChart     = 10
	versionsOfChart    = 50
	chartsNamespace    = "charts"
)

// indexEntry is one version in index.yaml, with the usual fields of a public repository.
const indexEntry = `  - apiVersion: v2
    name: %[1]s
    version: 1.0.%[2]d
    appVersion: "2.%[2]d"
    created: "2026-01-01T00:00:00Z"
    description: A chart for the benchmark, with a description of the usual length
    digest: %[3]x
    keywords: [benchmark, example]
    maintainers: [{name: Example, email: charts@example.com}]
    sources: [https://example.com/charts/%[1]s]
    urls: [%[1]s-1.0.%[2]d.tgz]
`

// charts measures an unchanged diff of many charts from one repository. helmfile only renders them.
func (w *testbed) charts(t *table) error {
	dir := w.path(chartsNamespace)
	var indexes atomic.Int32
	files := http.FileServer(http.Dir(filepath.Join(dir, "site")))
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/index.yaml" {
			indexes.Add(1)
		}
		files.ServeHTTP(out, r)
	}))
	defer server.Close()
	if err := w.publishCharts(dir, server.URL); err != nil {
		return err
	}
	diff := tazuna("diff", "--summary").in(dir)
	if err := w.all(kubectl("create", "namespace", chartsNamespace), tazuna("apply", "--yes", "--wait=false", "--summary").in(dir), diff); err != nil {
		return err
	}
	return t.addMedians(func(t *table, _ int) error { return w.diffCharts(t, diff, &indexes) })
}

// diffCharts measures diff. The repository counts the downloads of its index in indexes.
func (w *testbed) diffCharts(t *table, diff command, indexes *atomic.Int32) error {
	indexes.Store(0)
	ours, err := w.counted(diff)
	if err != nil {
		return err
	}
	r := newRow(fmt.Sprintf("diff of %d unchanged charts from one repository", chartsInRepository), ours)
	defer t.add(r)
	r.noWrites()
	r.note(ours.code == 0, true, "no differences")
	r.note(indexes.Load() == 1, true, "1 download of the index")
	if w.peers == noPeers {
		return nil
	}
	template := command{program: "helmfile", args: []string{"template", "--quiet", "--helm-binary", filepath.Join(w.bin, "helm")}}.in(diff.dir)
	theirs := line{program: title(template)}
	if _, err := os.Stat(filepath.Join(w.bin, template.program)); err != nil {
		theirs.instead = "not installed: run sh test/tools/neighbours.sh " + w.bin
	} else if err := w.all(template); err != nil { // fills its caches
		return err
	} else if theirs.outcome, err = w.run(template); err != nil {
		return err
	}
	r.against(theirs, 5)
	return nil
}

// publishCharts writes a repository to site in dir, and a tazuna.yaml and a helmfile for its charts.
func (w *testbed) publishCharts(dir, address string) error {
	const version = versionsOfChart - 1
	var index, manifests, releases strings.Builder
	for i := range chartsInRepository {
		name := fmt.Sprint("chart-", i)
		err := writeFiles(filepath.Join(dir, name), map[string]string{
			"Chart.yaml":             fmt.Sprintf("apiVersion: v2\nname: %s\nversion: 1.0.%d\n", name, version),
			"templates/objects.yaml": objects("{{ .Release.Namespace }}", i*objectsOfChart, (i+1)*objectsOfChart, 1),
		})
		if err == nil {
			err = w.all(helm("package", name, "--destination", "site").in(dir))
		}
		if err != nil {
			return err
		}
		archive, err := os.ReadFile(filepath.Join(dir, "site", fmt.Sprintf("%s-1.0.%d.tgz", name, version)))
		if err != nil {
			return err
		}
		fmt.Fprintf(&index, "  %s:\n", name)
		for v := range versionsOfChart {
			fmt.Fprintf(&index, indexEntry, name, v, sha256.Sum256(archive))
		}
		fmt.Fprintf(&manifests, "  - {name: %s, type: helm, helm: {repository: %q, chart: %[1]s, version: 1.0.%[3]d, namespace: %s}}\n", name, address, version, chartsNamespace)
		fmt.Fprintf(&releases, "- {name: %s, chart: bench/%[1]s, version: 1.0.%d, namespace: %s}\n", name, version, chartsNamespace)
	}
	return writeFiles(dir, map[string]string{
		"site/index.yaml": "apiVersion: v1\nentries:\n" + index.String(),
		"tazuna.yaml":     "spec:\n  manifests:\n" + manifests.String(),
		"helmfile.yaml":   fmt.Sprintf("repositories: [{name: bench, url: %q}]\nreleases:\n%s", address, &releases),
	})
}

// writeFiles writes texts by their paths below dir.
func writeFiles(dir string, texts map[string]string) error {
	for name, text := range texts {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}
