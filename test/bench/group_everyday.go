package main

import (
	"cmp"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

//go:embed testdata/everyday.yaml
var everydayObjects string

const (
	everydayImage = "registry.example/web"
	everydayDelay = 100 * time.Millisecond
	// A run that only counts uses a longer delay, so that concurrent requests overlap on a busy machine too.
	countingDelay  = 250 * time.Millisecond
	countingRounds = 3

	maxEverydayMebibytes = 85
	maxApplyTrips        = 12
)

// job has the commands that one program needs for a task. They share a new cache.
type job struct {
	program  string
	commands []command
	// least is as for row.against.
	least float64
	runs  []outcome
}

// task is a row of the group everyday. Its first job is the plugin's.
type task struct {
	work     string
	maxTrips int
	// maxMegabytes is 0 if the task has no budgets for bytes and memory.
	maxMegabytes float64
	jobs         []*job
}

func newJob(program string, least float64, commands ...command) *job {
	return &job{program: program, least: least, commands: commands}
}

// listEverydayTasks returns a round that deploys a new image and takes it back. Each program has a namespace of its name.
func listEverydayTasks() []task {
	files := []string{"-f", "1/templates", "-n", "tazuna-day", "--manifest", "day", "--image", everydayImage + ":2"}
	ours := func(args ...string) *job { return newJob("", 0, tazuna(args...)) }
	rollout := func(verb string) command { return kubectl("rollout", verb, "deployment/web", "-n", "kubectl-day") }
	theirs := func(verb string) command {
		c := kubectl(verb, "--server-side", "--force-conflicts", "-n", "kubectl-day", "-f", "2/templates")
		c.differs = verb == "diff"
		return c
	}
	return []task{
		{"diff of one image", 4, 1.1, []*job{
			ours(append([]string{"diff"}, files...)...),
			newJob("kubectl diff --server-side", 1, theirs("diff")),
		}},
		{"diff --from helm of one image", 7, 0, []*job{
			ours("diff", "day", "--from", "helm", "--chart", "./2", "-n", "helm-day"),
			newJob("helm upgrade --dry-run=server", 1, helm("upgrade", "day", "./2", "-n", "helm-day", "--dry-run=server")),
		}},
		{"apply of one image", maxApplyTrips, 1.1, []*job{
			ours(append([]string{"apply", "--yes", acceptsRepeat}, files...)...),
			newJob("kubectl apply, rollout status", 1.6, theirs("apply"), rollout("status")),
			newJob("helm upgrade --wait", 1, helm("upgrade", "day", "./2", "-n", "helm-day", "--wait")),
		}},
		{"rollback", 12, 1.1, []*job{
			ours("rollback", "day", "--yes"),
			newJob("kubectl rollout undo, status", 0, rollout("undo"), rollout("status")),
			newJob("helm rollback --wait", 1, helm("rollback", "day", "-n", "helm-day", "--wait")),
		}},
		{"status", 4, 0.2, []*job{ours("status", "day")}},
	}
}

// listImageTasks returns a round that deploys a new image without files, and takes it back.
func listImageTasks() []task {
	const image = everydayImage + ":3"
	theirs := func(args ...string) command { return kubectl(append(args, "-n", "kubectl-day")...) }
	status := theirs("rollout", "status", "deployment/web")
	return []task{
		{"apply of one image without files", maxApplyTrips, 1.1, []*job{
			newJob("", 0, tazuna("apply", "day", "--yes", acceptsRepeat, "-n", "tazuna-day", "--image", image)),
			newJob("kubectl set image, rollout status", 0, theirs("set", "image", "deployment/web", "web="+image), status),
		}},
		{"rollback of that image", maxApplyTrips, 0, []*job{
			newJob("", 0, tazuna("rollback", "day", "--yes")),
			newJob("kubectl rollout undo, status", 0, theirs("rollout", "undo", "deployment/web"), status),
		}},
	}
}

// listRemovalTasks returns a round that deletes the objects and installs them again.
func listRemovalTasks() []task {
	theirs := func(args ...string) command {
		return kubectl(append(args, "-n", "kubectl-day", "-f", "1/templates")...)
	}
	return []task{
		{"destroy of ten objects", 21, 0, []*job{
			newJob("", 0, tazuna("destroy", "day", "--yes")),
			newJob("kubectl delete", 0, theirs("delete")),
		}},
		{"installation of ten objects", 16, 0, []*job{
			newJob("", 0, tazuna("apply", "day", "--yes", "--wait=false", "-f", "1/templates", "-n", "tazuna-day")),
			newJob("kubectl apply --server-side", 0, theirs("apply", "--server-side")),
		}},
	}
}

// acceptsRepeat lets each round apply the release that the round before it has rolled back.
const acceptsRepeat = "--fail-on=-undone-rollback"

// everyday measures the jobs of a pipeline: ten objects, one new image, no cache and a distant cluster.
func (w *testbed) everyday(t *table, rounds int) error {
	if err := w.installEveryday(); err != nil {
		return err
	}
	for _, tasks := range [][]task{listEverydayTasks(), listImageTasks(), listRemovalTasks()} {
		if err := w.measureTasks(t, tasks, rounds); err != nil {
			return err
		}
	}
	return w.all(tazuna("destroy", "day", "--yes")) // state list would read its record
}

// measureTasks runs the tasks in turns with a delay for each request, and adds a row for each.
func (w *testbed) measureTasks(t *table, tasks []task, rounds int) error {
	var jobs []*job
	for i := range tasks {
		if w.peers == noPeers {
			tasks[i].jobs = tasks[i].jobs[:1]
		}
		jobs = append(jobs, tasks[i].jobs...)
	}
	delay, err := w.runDelayed(jobs, rounds)
	if err != nil {
		return err
	}
	for _, one := range tasks {
		t.add(one.toRow(delay, w.startMebibytes))
	}
	return nil
}

// runDelayed runs the jobs in turns, and returns the delay that each request had.
func (w *testbed) runDelayed(jobs []*job, rounds int) (time.Duration, error) {
	delay := everydayDelay
	if w.peers == noPeers {
		delay = countingDelay
		rounds = min(rounds, countingRounds)
	}
	if _, err := w.cp("latency", "--add", delay.String()); err != nil {
		return 0, err
	}
	defer func() { _, _ = w.cp("latency", "--add", "0") }() // the control plane only runs for this program
	for range rounds {
		for _, j := range jobs {
			if err := w.runJob(j, delay); err != nil {
				return 0, err
			}
		}
	}
	return delay, nil
}

// installEveryday writes the charts 1 and 2, which differ in one tag, and installs the first with each program.
func (w *testbed) installEveryday() error {
	dir := w.path("everyday")
	for _, tag := range []string{"1", "2"} {
		if err := os.MkdirAll(filepath.Join(dir, tag, "templates"), 0o700); err != nil {
			return err
		}
		for name, text := range map[string]string{
			"Chart.yaml":         "{apiVersion: v2, name: day, version: 1.0.0}",
			"templates/all.yaml": strings.ReplaceAll(everydayObjects, everydayImage+":1", everydayImage+":"+tag),
		} {
			if err := os.WriteFile(filepath.Join(dir, tag, name), []byte(text), 0o600); err != nil {
				return err
			}
		}
	}
	return w.all(
		kubectl("create", "namespace", "tazuna-day"),
		kubectl("create", "namespace", "kubectl-day"),
		tazuna("apply", "--yes", "-f", "1/templates", "-n", "tazuna-day", "--manifest", "day").in(dir),
		kubectl("apply", "--server-side", "-n", "kubectl-day", "-f", "1/templates").in(dir),
		helm("install", "day", "./1", "-n", "helm-day", "--create-namespace").in(dir),
	)
}

// runJob adds a run to a job.
func (w *testbed) runJob(j *job, delay time.Duration) error {
	home, err := os.MkdirTemp(w.dir, "job-")
	if err != nil {
		return err
	}
	if _, err := w.cp("requests", "--reset"); err != nil {
		return err
	}
	var sum outcome
	for _, c := range j.commands {
		c.env = []string{"HOME=" + home, "XDG_CACHE_HOME=" + home}
		got, err := w.run(c.in(w.path("everyday")))
		if err != nil {
			return err
		}
		if got.stopped || c.differs && got.code == 0 {
			return fmt.Errorf("%s: it was stopped, or has found no difference", c)
		}
		sum.seconds += got.seconds
		sum.cpu += got.cpu
		sum.mebibyte = max(sum.mebibyte, got.mebibyte)
	}
	all, err := w.listRequests("--clients")
	sum.requests, sum.writes = countRequests(all)
	sum.trips = countTrips(all, delay)
	sum.megabytes = countMegabytes(all)
	j.runs = append(j.runs, sum)
	return err
}

// findMedian returns the run with the median time, and gives it the median of the round trips.
func (j *job) findMedian() outcome {
	median := findMedian(j.runs)
	byTrips := slices.SortedFunc(slices.Values(j.runs), func(a, b outcome) int { return cmp.Compare(a.trips, b.trips) })
	median.trips = byTrips[len(j.runs)/2].trips
	return median
}

func (one task) toRow(delay time.Duration, startMebibytes float64) *row {
	ours := one.jobs[0]
	r := newRow(fmt.Sprintf("%s, no cache, %s a request, median of %d", one.work, delay, len(ours.runs)), ours.findMedian())
	r.note(r.ours().trips <= one.maxTrips, true, "≤ %d round trips", one.maxTrips)
	if one.maxMegabytes > 0 {
		r.megabytes(one.maxMegabytes)
		r.memory(startMebibytes, maxEverydayMebibytes)
	}
	for _, j := range one.jobs[1:] {
		r.against(line{program: j.program, outcome: findMedian(j.runs)}, j.least)
	}
	return r
}
