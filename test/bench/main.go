package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// options has the values of the flags.
type options struct {
	suite
	bin          string
	least, most  int
	rounds       int
	requestsOnly bool
	// idle is how long an idle controller is measured.
	idle time.Duration
	// applications has the numbers of applications for the group controller, in ascending order.
	applications []int
}

// sizes has the numbers of objects in a set.
var sizes = []int{100, 1000, 10000}

func main() {
	var o options
	flag.StringVar(&o.bin, "bin", "bin", "Directory of kubectl-tazuna, kubectl, helm and controlplane")
	name := flag.String("suite", "quick", "Suite to run: requests, quick, all")
	groups := flag.String("groups", "", "Groups to measure instead of those of the suite: "+strings.Join(allGroups, ", "))
	flag.IntVar(&o.most, "most", 1000, "Largest number of objects: 100, 1000 or 10000")
	flag.IntVar(&o.least, "least", 100, "Smallest number of objects")
	flag.IntVar(&o.rounds, "rounds", 5, "Number of runs for a median")
	flag.BoolVar(&o.requestsOnly, "requests-only", false, "Check only request budgets, not time and memory; use on a busy machine")
	flag.DurationVar(&o.idle, "idle", 30*time.Second, "Time to watch an idle controller")
	flag.Func("applications", "Numbers of applications in the group controller, such as 20,60 (default: those of -least and -most, up to 1000)", o.setApplications)
	flag.Parse()
	var err error
	if o.suite, err = findSuite(*name, *groups); err == nil {
		err = run(o)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func (o *options) setApplications(text string) error {
	for word := range strings.SplitSeq(text, ",") {
		n, err := strconv.Atoi(word)
		if err != nil || n <= slices.Max(append([]int{1}, o.applications...)) || n > idleApplications {
			return fmt.Errorf("wanted ascending numbers from 2 to %d, found %q", idleApplications, word)
		}
		o.applications = append(o.applications, n)
	}
	return nil
}

func (o options) applicationCounts() []int {
	if o.applications != nil {
		return o.applications
	}
	return slices.DeleteFunc(o.sizes(), func(n int) bool { return n > idleApplications })
}

// check refuses options that select nothing.
func (o options) check() error {
	if o.rounds < 1 {
		return fmt.Errorf("-rounds: wanted 1 or more, found %d", o.rounds)
	}
	if len(o.sizes()) == 0 {
		return fmt.Errorf("-least %d, -most %d: the range must include one of %v", o.least, o.most, sizes)
	}
	return nil
}

func (o options) sizes() []int {
	return slices.DeleteFunc(slices.Clone(sizes), func(n int) bool { return n < o.least || n > o.most })
}

// run measures everything with a new control plane. An interrupt stops the running program and the
// control plane.
func run(o options) (err error) {
	if err := o.check(); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "tazuna-bench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary directory
	if o.bin, err = filepath.Abs(o.bin); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	w := &testbed{ctx: ctx, bin: o.bin, dir: dir, peers: o.peers, pluginLimit: limitPerThousand * time.Duration(max(o.most/1000, 1))}
	if err := w.start(); err != nil {
		return err
	}
	defer w.stop()
	if err := steps(w.warmUp, w.measureStart); err != nil {
		return err
	}
	t := newTable(os.Stdout)
	err = measure(ctx, w.listGroups(o, t), o.groups, os.Stdout)
	return errors.Join(err, t.verdict(o.requestsOnly))
}

// listGroups returns the functions that measure the groups, by name.
func (w *testbed) listGroups(o options, t *table) map[string]func() error {
	return map[string]func() error{
		"median":      func() error { return w.medianDiffs(t, o.rounds) },
		"installs":    func() error { return w.medianInstalls(t, o.rounds) },
		"everyday":    func() error { return w.everyday(t, o.rounds) },
		"manifests":   func() error { return w.manifests(t) },
		"effects":     func() error { return w.effects(t) },
		"large-chart": func() error { return w.largeChart(t, o.rounds) },
		"values":      func() error { return w.values(t, o.rounds) },
		"growth":      func() error { return w.growth(t) },
		"more-growth": func() error { return w.moreGrowth(t) },
		"many":        func() error { return w.many(t) },
		"project":     func() error { return w.project(t) },
		"promotion":   func() error { return w.promotion(t) },
		"charts":      func() error { return w.charts(t) },
		"helm":        func() error { return w.helmReleases(t) },
		"in-use":      func() error { return w.inUse(t, o.rounds) },
		"crowded":     func() error { return w.crowded(t) },
		"inspection":  func() error { return w.inspection(t, o.rounds) },
		"kustomize":   func() error { return w.kustomizations(t, o.rounds) },
		"follow":      func() error { return w.follow(t) },
		"selection":   func() error { return w.selection(t, o.rounds) },
		"life": func() error {
			return forEach(o.sizes(), func(n int) error { return w.life(t, n, 0) })
		},
		"far":        func() error { return w.life(t, slices.Max(o.sizes()), 20*time.Millisecond) },
		"state":      func() error { return w.stateCommands(t, min(slices.Max(o.sizes()), o.maxRecorded)) },
		"text":       func() error { return w.text(t, o.rounds) },
		"controller": func() error { return w.applications(t, o.applicationCounts(), o.idle) },
		"start": func() error {
			return steps(func() error { return w.startUp(t) }, func() error { return w.binarySize(t) }, func() error { return w.compareWithRevision(t, o.rounds) },
				func() error { return w.compareChartWithRevision(t) })
		},
	}
}

// measure runs the named groups, also after one of them has failed.
func measure(ctx context.Context, groups map[string]func() error, names []string, out io.Writer) error {
	var failed []error
	for _, name := range names {
		if ctx.Err() != nil {
			break
		}
		began := time.Now()
		if err := groups[name](); err != nil {
			failed = append(failed, fmt.Errorf("%s: %w", name, err))
			fmt.Fprintf(out, "== %s failed: %v\n", name, err)
		}
		fmt.Fprintf(out, "== %s: %.0f s\n", name, time.Since(began).Seconds())
	}
	return errors.Join(append(failed, ctx.Err())...)
}

func forEach(numbers []int, do func(n int) error) error {
	for _, n := range numbers {
		if err := do(n); err != nil {
			return fmt.Errorf("%d objects: %w", n, err)
		}
	}
	return nil
}

// steps calls functions in order until one fails.
func steps(all ...func() error) error {
	for _, step := range all {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}
