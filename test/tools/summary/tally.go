package main

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

const (
	// maxNames is the number of tests that a line names for one reason to skip.
	maxNames = 3
	// maxSlowest is the number of slow tests at the end of a run.
	maxSlowest = 10
	// A long output is shown with its first and last lines. A crash is at the start, and the failed
	// line of a script at the end.
	maxFirstLines, maxLastLines = 30, 80
)

// event is a line of `go test -json`.
type event struct {
	Action, Package, Test, Output string
	// Elapsed has the seconds of a test that has ended.
	Elapsed float64
}

// id names a test, or a package if test is empty.
type id struct{ pkg, test string }

func (i id) String() string { return strings.TrimSpace(path.Base(i.pkg) + " " + i.test) }

// result is the outcome of a test. Of several runs, the greatest one counts.
type result int

const (
	skipped result = iota + 1
	passed
	failed
)

var results = map[string]result{"skip": skipped, "pass": passed, "fail": failed}

// tally collects the results of tests.
type tally struct {
	// running has the output of the tests and packages without a result.
	running map[id][]string
	ended   map[id]result
	// reasons has the message of each skipped test, and the failed line of each failed script.
	reasons map[id]string
	// seconds has the longest run of each test.
	seconds map[id]float64
}

func newTally() *tally {
	return &tally{running: map[id][]string{}, ended: map[id]result{}, reasons: map[id]string{}, seconds: map[id]float64{}}
}

// add notes an event and returns the text to print for it.
func (t *tally) add(e event) string {
	key := id{e.Package, e.Test}
	switch e.Action {
	case "build-output":
		return e.Output
	case "start", "run", "output":
		t.running[key] = append(t.running[key], e.Output)
	case "skip", "pass", "fail":
		t.seconds[key] = max(t.seconds[key], e.Elapsed)
		return t.end(key, results[e.Action])
	}
	return ""
}

// logLine matches the first line of a message that a test has logged.
var logLine = regexp.MustCompile(`(?m)^\s+\S+\.go:\d+: (.+)`)

// scriptFailure matches the line at which a script has failed.
var scriptFailure = regexp.MustCompile(`FAIL: (\S+\.txtar:\d+: .+)`)

func (t *tally) end(key id, r result) string {
	output := t.running[key]
	delete(t.running, key)
	t.ended[key] = max(t.ended[key], r)
	switch {
	case r == failed && key.test == "":
		return t.failRunning(key.pkg) + shorten(output)
	case r == failed:
		// The logs of background programs follow that line, and can push it out of the output.
		if match := scriptFailure.FindStringSubmatch(strings.Join(output, "")); match != nil {
			t.reasons[key] = match[1]
		}
		return shorten(output)
	case r == passed && key.test == "" && len(output) > 0:
		return output[len(output)-1]
	case r == skipped:
		t.reasons[key] = "no reason given"
		for _, match := range logLine.FindAllStringSubmatch(strings.Join(output, ""), -1) {
			if match[1] != "WORK=$WORK" { // testscript's log of the script
				t.reasons[key] = match[1]
			}
		}
	}
	return ""
}

func shorten(lines []string) string {
	if omitted := len(lines) - maxFirstLines - maxLastLines; omitted > 0 {
		lines = slices.Replace(lines, maxFirstLines, maxFirstLines+omitted, fmt.Sprintf("[%d lines omitted]\n", omitted))
	}
	return strings.Join(lines, "")
}

// failRunning fails the tests that a crash or a timeout of their package has cut off.
func (t *tally) failRunning(pkg string) (output string) {
	for key := range t.running {
		if key.pkg == pkg {
			output += t.end(key, failed)
		}
	}
	return output
}

func (t *tally) isGreen() bool {
	all := slices.Collect(maps.Values(t.ended))
	return len(t.running) == 0 && slices.Contains(all, passed) && !slices.Contains(all, failed)
}

// format returns the last lines of a run. Subtests count as tests.
func (t *tally) format() string {
	counts, byReason := map[result]int{}, map[string][]string{}
	var lines []string
	for key, r := range t.ended {
		if key.test != "" {
			counts[r]++
		}
		switch {
		case r == failed:
			lines = append(lines, strings.TrimSpace(fmt.Sprintf("failed: %s %s", key, t.reasons[key]))+"\n")
		case r == skipped && key.test != "":
			byReason[t.reasons[key]] = append(byReason[t.reasons[key]], key.String())
		}
	}
	for reason, names := range byReason {
		slices.Sort(names)
		shown := strings.Join(names[:min(len(names), maxNames)], ", ")
		if len(names) > maxNames {
			shown += ", …"
		}
		lines = append(lines, fmt.Sprintf("skipped %d: %s (%s)\n", len(names), reason, shown))
	}
	slices.Sort(lines)
	total := fmt.Sprintf("%d passed, %d failed, %d skipped\n", counts[passed], counts[failed], counts[skipped])
	return t.formatSlowest() + strings.Join(lines, "") + total
}

// formatSlowest lists the slowest tests. It is empty if no test has taken a measurable time.
func (t *tally) formatSlowest() string {
	var slow []id
	for key, seconds := range t.seconds {
		if key.test != "" && seconds > 0 && !t.isCountedInParent(key) {
			slow = append(slow, key)
		}
	}
	slices.SortFunc(slow, func(a, b id) int {
		return cmp.Or(cmp.Compare(t.seconds[b], t.seconds[a]), cmp.Compare(a.String(), b.String()))
	})
	var text strings.Builder
	for _, key := range slow[:min(len(slow), maxSlowest)] {
		fmt.Fprintf(&text, "slow: %6.1f s  %s\n", t.seconds[key], key)
	}
	return text.String()
}

// isCountedInParent reports whether a subtest's time is part of its parent's. Go doesn't add that of a parallel one.
func (t *tally) isCountedInParent(key id) bool {
	for parent := path.Dir(key.test); parent != "." && parent != "/"; parent = path.Dir(parent) {
		if t.seconds[id{key.pkg, parent}] >= t.seconds[key] {
			return true
		}
	}
	return false
}
