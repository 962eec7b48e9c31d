package main

import (
	"fmt"
	"os"
	"path/filepath"
)

const (
	// manyManifests is the number of manifests in the group many, and objectsOfEach their size.
	manyManifests = 300
	objectsOfEach = 3
)

// many measures a tazuna.yaml with many small manifests.
func (w *testbed) many(t *table) error {
	const namespace = "many"
	dir, text := w.path(namespace), "spec:\n  manifests:\n"
	if err := os.MkdirAll(filepath.Join(dir, "objects"), 0o700); err != nil {
		return err
	}
	for i := range manyManifests {
		file := fmt.Sprintf("objects/%d.yaml", i)
		text += fmt.Sprintf("  - {name: many-%d, type: yaml, path: %s}\n", i, file)
		if err := os.WriteFile(filepath.Join(dir, file), []byte(objects(namespace, i*objectsOfEach, (i+1)*objectsOfEach, 1)), 0o600); err != nil {
			return err
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "tazuna.yaml"), []byte(text), 0o600); err != nil {
		return err
	}
	if err := w.all(kubectl("create", "namespace", namespace), tazuna("apply", "--yes", "--wait=false", "--summary").in(dir)); err != nil {
		return err
	}
	return t.addMedians(func(t *table, _ int) error { return w.diffManyManifests(t, dir) })
}

func (w *testbed) diffManyManifests(t *table, dir string) error {
	ours, err := w.counted(tazuna("diff", "--summary").in(dir))
	if err != nil {
		return err
	}
	r := newRow(fmt.Sprintf("diff of %d unchanged manifests", manyManifests), ours)
	defer t.add(r)
	r.requests(kinds + 14)
	r.noWrites()
	if w.peers == noPeers {
		return nil
	}
	diff := command{program: "kubectl", args: []string{"diff", "--server-side", "-f", "objects"}, differs: true}.in(dir)
	theirs, err := w.counted(diff)
	r.against(line{program: title(diff), outcome: theirs}, 5)
	return err
}
