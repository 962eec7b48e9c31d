package main

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/growth"
)

// compareSizes adds a row with the CPU time at a size and at ten times that size. prepare returns the
// command for a size.
func (w *testbed) compareSizes(t *table, work string, size int, prepare func(size int) (command, error)) error {
	r := &row{work: "growth: " + work, comparesCPU: true}
	var limit time.Duration
	for _, n := range []int{size, 10 * size} {
		c, err := prepare(n)
		if err != nil {
			return err
		}
		c.limit = limit
		medians, err := w.medians(longRounds, repeatCommands(c))
		if err != nil {
			return err
		}
		got := medians[0]
		r.lines = append(r.lines, line{program: strconv.Itoa(n), outcome: got})
		limit = time.Duration(5 * growth.MaxFactor * got.seconds * float64(time.Second))
	}
	factor := r.lines[1].cpu / r.lines[0].cpu
	r.note(factor <= growth.MaxFactor && !r.lines[1].stopped, false, "%.1f× ≤ %d× CPU time", factor, growth.MaxFactor)
	t.add(r)
	return nil
}

// writeShape returns a directory with the versions 1.yaml and 2.yaml.
func (w *testbed) writeShape(s growth.Shape, size int) (string, error) {
	dir := w.path(fmt.Sprint("growth-", strings.ToLower(strings.ReplaceAll(s.Name, " ", "-")), "-", size))
	return dir, writeFiles(dir, map[string]string{"1.yaml": s.Objects(size, 1), "2.yaml": s.Objects(size, 2)})
}

// growInFiles compares files with files.
func (w *testbed) growInFiles(t *table, views ...string) (failed error) {
	for _, view := range views {
		for _, s := range append(growth.LargeObjects(), growth.ManyObjects()...) {
			failed = errors.Join(failed, w.compareSizes(t, s.Name+" in files, "+view, s.Size, func(size int) (command, error) {
				dir, err := w.writeShape(s, size)
				return tazuna("diff", "-n", "shop", view, "-f", "2.yaml", "--against", "1.yaml").in(dir), err
			}))
		}
	}
	return failed
}

// installShape applies the first version in a new namespace, and returns the diff of the second one.
func (w *testbed) installShape(s growth.Shape, size int, namespace string) (command, error) {
	dir, err := w.writeShape(s, size)
	if err != nil {
		return command{}, err
	}
	namespace = cmp.Or(namespace, filepath.Base(dir))
	return tazuna("diff", "-n", namespace, "--manifest", namespace, "--prune", "--view=changes", "-f", "2.yaml").in(dir),
		w.all(kubectl("create", "namespace", namespace), newApply("-n", namespace, "--manifest", namespace, "-f", "1.yaml").in(dir))
}

// newApply accepts the Secret that growth.Applications lacks.
func newApply(args ...string) command {
	return tazuna(append([]string{"apply", "--yes", "--wait=false", "--summary", "--fail-on=-missing-reference"}, args...)...)
}

// growInCluster compares files with live objects. The sizes of the shapes are divided by shrink.
func (w *testbed) growInCluster(t *table, shapes []growth.Shape, shrink int) (failed error) {
	for _, s := range shapes {
		failed = errors.Join(failed, w.compareSizes(t, s.Name+" in a cluster", s.Size/shrink, func(size int) (command, error) {
			return w.installShape(s, size, "")
		}))
	}
	return failed
}

// growNeighbours changes the same applications among more and more objects of other users.
func (w *testbed) growNeighbours(t *table) error {
	const namespace = "neighbours"
	diff, err := w.installShape(growth.Applications, runningApps, namespace)
	if err != nil {
		return err
	}
	return w.compareSizes(t, growth.Neighbours.Name, growth.Neighbours.Size, func(size int) (command, error) {
		dir, err := w.writeShape(growth.Neighbours, size)
		fill := newApply("-n", namespace, "--manifest", "other-users", "-f", "1.yaml").in(dir)
		fill.limit = 10 * limitPerThousand
		return diff, errors.Join(err, w.all(fill))
	})
}

// growEnvironments compares all environments of a file with the cluster.
func (w *testbed) growEnvironments(t *table) error {
	return w.compareSizes(t, "environments", 5, func(size int) (command, error) {
		dir, text := w.path("environments"), "spec:\n  manifests: [{name: environments, type: yaml, path: objects.yaml}]\n  environments:\n"
		for i := range size {
			text += fmt.Sprintf("    e%d: {context: controlplane, namespace: warm, vars: {number: %[1]d}}\n", i)
		}
		return tazuna("diff", "--environments", "all").in(dir), writeFiles(dir, map[string]string{"tazuna.yaml": text, "objects.yaml": growth.Applications.Objects(3, 1)})
	})
}

// growRevisions reads the oldest revision of a history, which keeps ten.
func (w *testbed) growRevisions(t *table) error {
	const name = "revisions"
	dir, err := w.writeShape(growth.Applications, 3)
	applied := 0
	return w.compareSizes(t, name, 1, func(size int) (command, error) {
		for ; applied < size && err == nil; applied++ {
			err = w.all(newApply("-n", "warm", "--manifest", name, "-f", fmt.Sprint(applied%2+1, ".yaml")).in(dir))
		}
		return tazuna("history", "--manifest", name, "--revision", "1"), err
	})
}

// growRepository runs init in a repository with a base and an overlay for each application.
func (w *testbed) growRepository(t *table) error {
	return w.compareSizes(t, "applications for init", 120, func(size int) (command, error) {
		files := map[string]string{}
		for i := range size {
			app := fmt.Sprint("apps/app", i)
			files[app+"/base/kustomization.yaml"] = fmt.Sprintf("configMapGenerator: [{name: app%d}]\n", i)
			files[app+"/overlays/dev/kustomization.yaml"] = "resources: [../../base]\n"
			files[app+"/overlays/prod/kustomization.yaml"] = "resources: [../../base]\n"
		}
		dir := w.path(fmt.Sprint("init-", size))
		return tazuna("init", "--force").in(dir), writeFiles(dir, files)
	})
}

// growth measures each shape in one view.
func (w *testbed) growth(t *table) error {
	return errors.Join(w.growInFiles(t, growth.Views()[0]), w.growInCluster(t, growth.LargeObjects(), 1), w.growEnvironments(t), w.growRevisions(t),
		w.growRepository(t), w.growNeighbours(t))
}

// moreGrowth measures the other views, and the shapes that take long to install.
func (w *testbed) moreGrowth(t *table) error {
	return errors.Join(w.growInFiles(t, growth.Views()[1:]...), w.growInCluster(t, growth.ManyObjects(), 3))
}
