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
func (w *testbed) compareWithRevision(t *table, rounds int) error {
	objects, err := w.mixed("git", 100, 1)
	if err != nil {
		return err
	}
	dir := w.path("repository")
	if out, err := exec.CommandContext(w.ctx, "sh", "-ec", largeRepository, "sh", dir, objects).CombinedOutput(); err != nil {
		return fmt.Errorf("create a repository: %w: %s", err, end(string(out)))
	}
	files := filepath.Join(dir, "web")
	got, err := w.medians(rounds, repeatCommands(tazuna("diff", "-Rf", files, "--against-ref", "HEAD"), tazuna("build", "-Rf", files, "--offline")))
	if err != nil {
		return err
	}
	ours := got[0]
	build := got[1]
	r := newRow(fmt.Sprint("diff --against-ref among 30,000 files, median of ", rounds), ours)
	r.against(line{program: "kubectl tazuna build", outcome: build}, 0)
	r.note(ours.seconds <= 4*build.seconds, false, "≤ 2 × two builds")
	t.add(r)
	return nil
}

// commitFiles writes files into a new git repository.
func (w *testbed) commitFiles(dir string, files map[string]string) error {
	if err := writeFiles(dir, files); err != nil {
		return err
	}
	git := exec.CommandContext(w.ctx, "sh", "-ec", "git init -q && git add . && git -c user.name=dev -c user.email=dev@example.com commit -qm first")
	git.Dir = dir
	if out, err := git.CombinedOutput(); err != nil {
		return fmt.Errorf("create a repository: %w: %s", err, end(string(out)))
	}
	return nil
}

// compareChartWithRevision checks that --against-ref doesn't pay for keys, which it replaces with constants.
func (w *testbed) compareChartWithRevision(t *table) error {
	dir := w.path("keys")
	err := w.commitFiles(dir, map[string]string{
		"Chart.yaml": "{apiVersion: v2, name: keys, version: 1.0.0}",
		"templates/secret.yaml": "apiVersion: v1\nkind: Secret\nmetadata: {name: users}\nstringData:\n" +
			"{{- range until 6 }}\n  user{{ . }}: {{ htpasswd \"user\" \"password\" | quote }}\n{{- end }}\n",
	})
	if err != nil {
		return err
	}
	return w.compareCPU(t, "diff --against-ref of a chart with htpasswd", "kubectl tazuna build", 3, 0.5, repeatCommands(
		tazuna("diff", "keys", "--chart", ".", "--against-ref", "HEAD").in(dir), tazuna("build", "keys", "--chart", ".", "--offline").in(dir)))
}
