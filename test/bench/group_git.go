package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
)

// largeRepository creates a repository in $1 with 30,000 other files, and with the objects of the file $2.
const largeRepository = `mkdir -p "$1/web" && cd "$1" && cp -R "$2" web/
for i in $(seq 300); do mkdir $i; for j in $(seq 100); do echo $j >$i/$j; done; done
git init -q && git add . && git -c user.name=dev -c user.email=dev@example.com commit -qm first`

// compareWithRevision checks that --against-ref doesn't pay for the files that no manifest uses.
func (w *testbed) compareWithRevision(t *table) error {
	objects, err := w.mixed("git", 100, 1)
	if err != nil {
		return err
	}
	dir := w.path("repository")
	if out, err := exec.CommandContext(w.ctx, "sh", "-ec", largeRepository, "sh", dir, objects).CombinedOutput(); err != nil {
		return fmt.Errorf("create a repository: %w: %s", err, end(string(out)))
	}
	files := filepath.Join(dir, "web")
	best, err := w.measureFastest(5, tazuna("diff", "-Rf", files, "--against-ref", "HEAD"), tazuna("build", "-Rf", files, "--offline"))
	if err != nil {
		return err
	}
	ours := best[0]
	build := best[1]
	r := newRow("diff --against-ref among 30,000 files, best of 5", ours)
	r.against(line{program: "kubectl tazuna build", outcome: build}, 0)
	r.note(ours.seconds <= 4*build.seconds, false, "≤ 2 × two builds")
	t.add(r)
	return nil
}
