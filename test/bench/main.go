package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// options has the values of the flags.
type options struct {
	bin         string
	least, most int
	rounds      int
	// othersFar is the maximum number of objects for other programs on the slow network. Each of
	// their commands needs a minute for 1,000 objects there.
	othersFar int
	groups    []string
	counts    bool
	// idle is how long an idle controller is measured.
	idle time.Duration
	// applications has the numbers of applications for the group controller, in ascending order.
	applications []int
}

// sizes has the numbers of objects in a set.
var sizes = []int{100, 1000, 10000}

// allGroups has the names of the groups in their order. state lists all records, so it comes before
// the groups that leave many.
var allGroups = []string{"life", "median", "far", "state", "effects", "many", "charts", "text", "controller", "start"}

func main() {
	var o options
	flag.StringVar(&o.bin, "bin", "bin", "Directory of kubectl-tazuna, kubectl, helm and controlplane")
	flag.IntVar(&o.most, "most", 1000, "Largest number of objects: 100, 1000 or 10000")
	flag.IntVar(&o.least, "least", 100, "Smallest number of objects")
	flag.IntVar(&o.othersFar, "others-far", 1000, "Largest number of objects for kubectl and helm with added latency")
	flag.IntVar(&o.rounds, "rounds", 5, "Number of runs of each program in the group median")
	flag.BoolVar(&o.counts, "counts", false, "Check only request budgets, not time and memory; use on a busy machine")
	groups := flag.String("groups", strings.Join(allGroups, ","), "Groups to measure: life (install to destroy), median (install and diff in turns with kubectl), far (life with 20 ms a request), effects (running Pods), many (300 manifests), charts (20 from one repository), state (its commands), text, controller, start")
	flag.DurationVar(&o.idle, "idle", 30*time.Second, "Time to watch an idle controller")
	flag.Func("applications", "Numbers of applications in the group controller, such as 20,60 (default: those of -least and -most, up to 1000)", o.setApplications)
	flag.Parse()
	o.groups = strings.Split(*groups, ",")
	if err := run(o); err != nil {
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
	for _, g := range o.groups {
		if !slices.Contains(allGroups, g) {
			return fmt.Errorf("-groups: wanted some of %s, found %q", strings.Join(allGroups, ","), g)
		}
	}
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

// run measures everything with a new control plane. If a group fails, it still prints the results
// so far.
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
	w := &world{bin: o.bin, dir: dir}
	if err := w.start(); err != nil {
		return err
	}
	defer w.stop()
	if err := w.warmUp(); err != nil {
		return err
	}
	var t table
	err = w.measure(o, &t)
	t.print(os.Stdout)
	return errors.Join(err, t.verdict(o.counts))
}

// measure runs the selected groups.
func (w *world) measure(o options, t *table) error {
	groups := map[string]func() error{
		"median":  func() error { return w.median(t, o.rounds) },
		"effects": func() error { return w.effects(t) },
		"many":    func() error { return w.many(t) },
		"charts":  func() error { return w.charts(t) },
		"life": func() error {
			return forEach(o.sizes(), func(n int) error { return w.life(t, n, 0, true) })
		},
		"far": func() error {
			return forEach(o.sizes(), func(n int) error { return w.life(t, n, 20*time.Millisecond, n <= o.othersFar) })
		},
		"state":      func() error { return w.stateCommands(t, slices.Max(o.sizes())) },
		"text":       func() error { return w.text(t) },
		"controller": func() error { return w.applications(t, o.applicationCounts(), o.idle) },
		"start": func() error {
			return steps(func() error { return w.startUp(t) }, func() error { return w.binarySize(t) })
		},
	}
	for _, name := range o.groups {
		if err := groups[name](); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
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
