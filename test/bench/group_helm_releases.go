package main

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"strings"
)

const (
	helmReleaseCount   = 100
	revisionsOfRelease = 10
	objectsOfRelease   = 10
	helmNamespace      = "helm-releases"
)

// helmRevision is the Secret of a revision.
const helmRevision = `
---
apiVersion: v1
kind: Secret
type: helm.sh/release.v1
metadata:
  name: sh.helm.release.v1.%[1]s.v%[2]d
  namespace: %[5]s
  labels: {owner: helm, name: %[1]s, version: "%[2]d", status: %[3]s}
stringData: {release: %[4]s}
`

// helmReleases measures the status of releases that Helm owns, with their drift. Helm only prints their manifests.
func (w *testbed) helmReleases(t *table) error {
	if err := w.storeHelmReleases(); err != nil {
		return err
	}
	return t.addMedians(func(t *table, _ int) error { return w.readHelmReleases(t) })
}

func (w *testbed) readHelmReleases(t *table) error {
	ours, err := w.counted(tazuna("status", "--from", "helm", "-A", "--view", "changes"))
	if err != nil {
		return err
	}
	requests, err := w.cp("requests", "--clients", "--list")
	if err != nil {
		return err
	}
	reads := 0
	for request := range strings.Lines(requests) {
		if strings.Contains(request, "sh.helm.release.v1.release-") {
			reads++
		}
	}
	r := newRow(fmt.Sprintf("status of %d Helm releases with %d revisions", helmReleaseCount, revisionsOfRelease), ours)
	defer t.add(r)
	r.noWrites()
	r.note(reads == helmReleaseCount, true, "1 revision of each")
	r.note(!strings.Contains(ours.stdout, "drifted"), true, "no drift")
	r.requests(helmReleaseCount + 50)
	if w.peers == noPeers {
		return nil
	}
	theirs, err := w.readWithHelm()
	r.against(line{program: "helm list, get manifest", outcome: theirs}, 1)
	return err
}

func (w *testbed) readWithHelm() (outcome, error) {
	sum, err := w.run(helm("list", "-A"))
	if err != nil {
		return sum, err
	}
	for i := range helmReleaseCount {
		one, err := w.run(helm("get", "manifest", fmt.Sprint("release-", i), "-n", helmNamespace))
		if err != nil {
			return sum, err
		}
		sum.seconds += one.seconds
		sum.cpu += one.cpu
	}
	return sum, nil
}

// storeHelmReleases writes Helm's format directly, since a thousand upgrades would take many minutes.
func (w *testbed) storeHelmReleases() error {
	var text strings.Builder
	for i := range helmReleaseCount {
		manifest := objects(helmNamespace, i*objectsOfRelease, (i+1)*objectsOfRelease, 1)
		text.WriteString("---\n" + manifest)
		for revision := 1; revision <= revisionsOfRelease; revision++ {
			secret, err := encodeHelmRevision(helmNamespace, fmt.Sprint("release-", i), revision, manifest)
			if err != nil {
				return err
			}
			text.WriteString(secret)
		}
	}
	file := w.path("helm-releases.yaml")
	if err := os.WriteFile(file, []byte(text.String()), 0o600); err != nil {
		return err
	}
	return w.all(
		kubectl("create", "namespace", helmNamespace),
		kubectl("create", "-n", helmNamespace, "--field-manager", "helm", "--validate=false", "-f", file),
	)
}

func encodeHelmRevision(namespace, name string, revision int, manifest string) (string, error) {
	status := "superseded"
	if revision == revisionsOfRelease {
		status = "deployed"
	}
	var packed bytes.Buffer
	out := gzip.NewWriter(&packed)
	err := json.NewEncoder(out).Encode(map[string]any{
		"name":      name,
		"namespace": namespace,
		"version":   revision,
		"manifest":  manifest,
		"info":      map[string]any{"status": status, "last_deployed": "2026-01-01T00:00:00Z"},
		"chart":     map[string]any{"metadata": map[string]any{"name": "bench", "version": "1.0.0"}},
	})
	if err != nil {
		return "", err
	}
	if err := out.Close(); err != nil {
		return "", err
	}
	return fmt.Sprintf(helmRevision, name, revision, status, base64.StdEncoding.EncodeToString(packed.Bytes()), namespace), nil
}
