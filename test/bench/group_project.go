package main

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

const (
	smallProject = 20
	largeProject = 200
	// maxProjectGrowth limits the cost of ten times as many manifests.
	maxProjectGrowth = 11
	// slowProjectDelay makes the large installation last for several renewals of its locks.
	slowProjectDelay = 30 * time.Millisecond
	maxKeepRequests  = 40
)

// serviceObjects has no Pods, which would only measure the control plane.
const serviceObjects = `{apiVersion: v1, kind: ConfigMap, metadata: {name: NAME}, data: {mode: fast}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME}
spec:
  replicas: 0
  selector: {matchLabels: {app: NAME}}
  template:
    metadata: {labels: {app: NAME}}
    spec:
      containers: [{name: app, image: "` + everydayImage + `:1", envFrom: [{configMapRef: {name: NAME}}]}]
`

// project measures how the cost of a tazuna.yaml grows with its manifests.
func (w *testbed) project(t *table) error {
	near := func(medians *table, round int) error {
		prefix := fmt.Sprint("near", round)
		if err := w.installProjects(medians, prefix, 0); err != nil || round > 0 {
			return err
		}
		// After further rounds, other projects have so many records that a run no longer lists them.
		return w.keepOneImage(t, fmt.Sprint(prefix, "-", largeProject))
	}
	slow := func(medians *table, round int) error {
		return w.installProjects(medians, fmt.Sprint("slow", round), slowProjectDelay)
	}
	return steps(func() error { return t.addMedians(near) }, func() error { return t.addMedians(slow) })
}

func (w *testbed) installProjects(t *table, prefix string, delay time.Duration) error {
	if _, err := w.cp("latency", "--add", delay.String()); err != nil {
		return err
	}
	defer func() { _, _ = w.cp("latency", "--add", "0") }() // the control plane only runs for this program

	r := &row{work: fmt.Sprintf("first installation of manifests, %s a request", delay), comparesCPU: true}
	for _, size := range []int{smallProject, largeProject} {
		got, err := w.installProject(fmt.Sprint(prefix, "-", size), size)
		if err != nil {
			return err
		}
		r.lines = append(r.lines, line{program: strconv.Itoa(size), outcome: got})
	}
	small := r.lines[0]
	large := r.lines[1]
	requests := float64(large.requests) / float64(small.requests)
	r.note(requests <= maxProjectGrowth && !large.stopped, true, "%.1f× ≤ %d× requests", requests, maxProjectGrowth)
	r.note(large.cpu <= maxProjectGrowth*small.cpu, false, "%.1f× ≤ %d× CPU time", large.cpu/small.cpu, maxProjectGrowth)
	t.add(r)
	return nil
}

// installProject counts all requests, also the renewals of locks.
func (w *testbed) installProject(name string, size int) (outcome, error) {
	files := map[string]string{"tazuna.yaml": "spec:\n  manifests:\n"}
	for i := range size {
		manifest := fmt.Sprint(name, "-", i)
		files["tazuna.yaml"] += fmt.Sprintf("  - {name: %s, type: yaml, path: %[1]s.yaml}\n", manifest)
		files[manifest+".yaml"] = strings.ReplaceAll(serviceObjects, "NAME", manifest)
	}
	if err := writeFiles(w.path(name), files); err != nil {
		return outcome{}, err
	}
	if err := w.all(kubectl("create", "namespace", name)); err != nil {
		return outcome{}, err
	}
	install := tazuna("apply", "--yes", "--summary", "-n", name, "--image", everydayImage+":2").in(w.path(name))
	install.limit = 10 * limitPerThousand
	got, err := w.counted(install)
	if err != nil {
		return got, err
	}
	all, err := w.listRequests("--clients")
	got.requests = len(all)
	return got, err
}

// keepOneImage changes a setting in one manifest of an installed project.
func (w *testbed) keepOneImage(t *table, name string) error {
	manifest := name + "-0"
	changed := strings.NewReplacer("NAME", manifest, "fast", "safe").Replace(serviceObjects)
	if err := writeFiles(w.path(name), map[string]string{manifest + ".yaml": changed}); err != nil {
		return err
	}
	got, err := w.counted(tazuna("apply", manifest, "--yes", "--keep-images", "-n", name).in(w.path(name)))
	if err != nil {
		return err
	}
	r := newRow(fmt.Sprintf("apply of one manifest of %d with --keep-images", largeProject), got)
	r.requests(maxKeepRequests)
	t.add(r)
	return nil
}
