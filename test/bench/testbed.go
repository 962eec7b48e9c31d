package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// limit is the maximum duration of other programs.
	limit = 45 * time.Minute
	// limitPerThousand is the maximum duration of the plugin for each 1,000 objects. Its slowest command
	// needs a tenth of that.
	limitPerThousand = time.Minute
	// stopGrace is the time between the interrupt of a program and its kill. The plugin releases its locks in it.
	stopGrace = 3 * time.Second
)

// testbed has the control plane and the programs that use it.
type testbed struct {
	// ctx ends when the user interrupts the benchmark.
	ctx                  context.Context
	bin, dir, kubeconfig string
	peers                peers
	pluginLimit          time.Duration
	// startMebibytes is the memory of the command version. Most of it is the program's code.
	startMebibytes float64
}

func (w *testbed) start() error {
	out, err := w.run(command{program: "controlplane", args: []string{"start", "--dir", w.path("cp"), "--timeout", "5m"}})
	if err != nil {
		return fmt.Errorf("start the control plane: %w", err)
	}
	lines := strings.Split(strings.TrimSpace(out.stdout), "\n")
	w.kubeconfig = lines[len(lines)-1]
	return nil
}

func (w *testbed) stop() {
	w.ctx = context.WithoutCancel(w.ctx)
	if _, err := w.cp("stop", "--kill"); err != nil {
		fmt.Fprintln(os.Stderr, "bench: stop the control plane:", err)
	}
}

func (w *testbed) path(name string) string { return filepath.Join(w.dir, name) }

// command is one call of a program.
type command struct {
	program string
	args    []string
	// differs means that exit code 1 reports differences, not an error.
	differs bool
	// dir is the working directory; empty means the current one.
	dir string
	// env overrides variables of the testbed.
	env []string
	// limit is the time after which the program is stopped; 0 means the default for the program.
	limit time.Duration
}

func (c command) String() string { return c.program + " " + strings.Join(c.args, " ") }

func kubectl(args ...string) command { return command{program: "kubectl", args: args} }
func helm(args ...string) command    { return command{program: "helm", args: args} }
func tazuna(args ...string) command {
	return command{program: "kubectl-tazuna", args: args, differs: slices.Contains([]string{"diff", "plan"}, args[0])}
}

func (c command) in(dir string) command {
	c.dir = dir
	return c
}

// outcome is the cost of one call.
type outcome struct {
	stdout  string
	code    int
	seconds float64
	// cpu is the CPU time. Other programs on the machine affect it less than the duration.
	cpu float64
	// mebibyte is the maximum memory.
	mebibyte float64
	// requests and writes are counted by the server; -1 means not counted.
	requests, writes int
	// trips is the result of countTrips, or 0.
	trips int
	// megabytes is the result of countMegabytes, or 0.
	megabytes float64
	// stopped is set if the program has exceeded its limit.
	stopped bool
}

// run runs a program and waits for its end. A program that exceeds its limit is stopped, which isn't an error.
func (w *testbed) run(c command) (outcome, error) {
	if c.program == "kubectl-tazuna" {
		c.limit = cmp.Or(c.limit, w.pluginLimit)
	}
	ctx, cancel := context.WithTimeout(w.ctx, cmp.Or(c.limit, limit))
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, filepath.Join(w.bin, c.program), c.args...)
	cmd.Stdout, cmd.Stderr, cmd.Dir, cmd.Env = &stdout, &stderr, c.dir, w.environment()
	cmd.Env = append(cmd.Env, c.env...)
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, stopGrace
	began := time.Now()
	err := cmd.Run()
	out := outcome{stdout: stdout.String(), seconds: time.Since(began).Seconds(), requests: -1, writes: -1}
	if state := cmd.ProcessState; state != nil {
		out.code, out.cpu, out.mebibyte = state.ExitCode(), (state.UserTime() + state.SystemTime()).Seconds(), peakMebibytes(state)
	}
	out.stopped = err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded)
	if err == nil || out.stopped || out.code == 1 && c.differs {
		return out, nil
	}
	return out, fmt.Errorf("%s: %w: %s", c, err, end(stderr.String()))
}

// environment returns the environment of every program. All their files are in the directory of the
// testbed. The garbage collector has its defaults, as on a user's machine.
func (w *testbed) environment() []string {
	return append(os.Environ(), "KUBECONFIG="+w.kubeconfig, "XDG_CACHE_HOME="+w.path("cache"), "HOME="+w.dir, "TAZUNA_DESTROY_EXECUTABLE=true", "GOGC=", "GOMEMLIMIT=")
}

// end returns the end of a long text.
func end(text string) string {
	const most = 600
	text = strings.TrimSpace(text)
	return text[max(len(text)-most, 0):]
}

// all runs commands that aren't measured.
func (w *testbed) all(commands ...command) error {
	for _, c := range commands {
		out, err := w.run(c)
		if err != nil {
			return err
		}
		if out.stopped {
			return fmt.Errorf("%s: stopped after %.0f s", c, out.seconds)
		}
	}
	return nil
}

// counted runs a program and counts the requests of all clients. It ignores renewals of locks,
// since their number depends on the duration.
func (w *testbed) counted(c command) (outcome, error) {
	if _, err := w.cp("requests", "--reset"); err != nil {
		return outcome{}, err
	}
	out, err := w.run(c)
	if err != nil {
		return out, err
	}
	all, err := w.listRequests("--clients")
	out.requests, out.writes = countRequests(all)
	return out, err
}

// countRequests leaves out the renewals of locks. A renewal is an update, and may need a read.
func countRequests(all []request) (requests, writes int) {
	leases := map[string]int{}
	for _, r := range all {
		if r.writes() {
			writes++
		}
		if r.Resource == "leases" {
			leases[r.Verb]++
		}
	}
	return len(all) - leases["update"] - min(leases["get"], leases["update"]), writes - leases["update"]
}

// countMegabytes returns the size of all answers, as the server has sent them. It compresses large lists.
func countMegabytes(all []request) float64 {
	sum := 0
	for _, r := range all {
		sum += r.Bytes
	}
	return float64(sum) / 1e6
}

// listRequests returns the requests since the last reset.
func (w *testbed) listRequests(flags ...string) (all []request, err error) {
	text, err := w.cp("requests", append(flags, "--list")...)
	for line := range strings.Lines(text) {
		var r request
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			return nil, fmt.Errorf("a request in the list of the control plane: %w", err)
		}
		all = append(all, r)
	}
	return all, err
}

func (w *testbed) count(args ...string) (int, error) {
	text, err := w.cp("requests", args...)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(strings.TrimSpace(text))
}

func (w *testbed) cp(verb string, args ...string) (string, error) {
	out, err := w.run(command{program: "controlplane", args: append([]string{verb, "--dir", w.path("cp")}, args...)})
	return out.stdout, err
}

// warmUp fills the caches for discovery and schemas, which a user's machine already has.
func (w *testbed) warmUp() error {
	file, err := w.mixed("warm", 10, 1)
	if err != nil {
		return err
	}
	apply := tazuna("apply", "-f", file, "--manifest", "warm", "--yes", "--wait=false", "--summary")
	return w.all(kubectl("create", "namespace", "warm"), apply, apply, command{program: "kubectl", args: []string{"diff", "--server-side", "-f", file}, differs: true})
}

// measureStart sets startMebibytes.
func (w *testbed) measureStart() error {
	got, err := w.medians(longRounds, repeatCommands(tazuna("version", "--client")))
	if err != nil {
		return err
	}
	w.startMebibytes = got[0].mebibyte
	return nil
}
