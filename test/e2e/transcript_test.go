package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/sync/errgroup"
)

// prompt starts a line with a command in a transcript.
const prompt = "$ kubectl tazuna "

// transcriptPatience limits the time until the output of a command matches the transcript, since a
// controller needs time.
const transcriptPatience = 90 * time.Second

// cmdTranscript runs the commands in a terminal log and compares their output: standard output,
// standard error, and the exit code if it isn't 0. It normalises parts that differ in each run, see
// steady.
//
// With TAZUNA_TEST_UPDATE=1 it writes the current output into the script instead.
func cmdTranscript(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: transcript FILE")
	}
	run := of(ts)
	update := os.Getenv("TAZUNA_TEST_UPDATE") == "1"
	all := sections(ts.ReadFile(args[0]))
	got := make([]string, len(all))
	deadline := time.Now().Add(transcriptPatience)
	var waits errgroup.Group
	waits.SetLimit(transcriptsAtOnce)
	for i, s := range all {
		waits.Go(func() (err error) {
			if update {
				got[i], err = run.settled(ts, s.command)
			} else {
				got[i], err = run.answers(ts, s, deadline)
			}
			return err
		})
	}
	ts.Check(waits.Wait())
	var now strings.Builder
	for i, s := range all {
		if !update && got[i] != s.body {
			ts.Fatalf("%s%s\nprinted\n%s\nwanted\n%s", prompt, s.command, got[i], s.body)
		}
		fmt.Fprintf(&now, "%s%s\n%s", prompt, s.command, got[i])
	}
	if update {
		ts.Check(run.rewrite(ts.Name(), args[0], now.String()))
	}
}

// transcriptsAtOnce is the number of commands that run concurrently.
const transcriptsAtOnce = 3

// section is a command in a transcript with its output.
type section struct{ command, body string }

func sections(text string) []section {
	var all []section
	for line := range strings.Lines(text) {
		if command, ok := strings.CutPrefix(line, prompt); ok {
			all = append(all, section{command: strings.TrimSpace(command)})
		} else if len(all) > 0 {
			all[len(all)-1].body += line
		}
	}
	return all
}

// answers repeats a command until its output matches, and returns the last output.
func (run *script) answers(ts *testscript.TestScript, s section, deadline time.Time) (last string, err error) {
	for ; ; time.Sleep(waitPause) {
		last, err = run.asked(ts, s.command)
		if err != nil || last == s.body || time.Now().After(deadline) {
			return last, err
		}
	}
}

// settled repeats a command until its output is the same twice.
func (run *script) settled(ts *testscript.TestScript, command string) (last string, err error) {
	for range 20 {
		next, err := run.asked(ts, command)
		if err != nil || next == last {
			return next, err
		}
		last = next
		time.Sleep(waitPause)
	}
	return last, nil
}

// asked runs a command of a transcript.
func (run *script) asked(ts *testscript.TestScript, command string) (string, error) {
	var stdout, stderr bytes.Buffer
	// The arguments in a transcript have no spaces.
	c := exec.Command(filepath.Join(run.bin, "kubectl-tazuna"), strings.Fields(os.Expand(command, ts.Getenv))...)
	c.Dir = ts.MkAbs(".")
	c.Env = append(os.Environ(), "HOME="+ts.Getenv("HOME"), "KUBECONFIG="+ts.Getenv("KUBECONFIG"))
	c.Stdout, c.Stderr = &stdout, &stderr
	code, err := exitCode(c.Run())
	if err != nil {
		return "", err
	}
	if err := errors.Join(checkNextSteps(stdout.String()+stderr.String()), checkRepeatedRemarks(stderr.String())); err != nil {
		return "", err
	}
	text := steady(stdout.String()+stderr.String(), ts.MkAbs("."), ts.Getenv("REGISTRY"))
	if text != "" && !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	if code != 0 {
		text += fmt.Sprintf("[exit code %d]\n", code)
	}
	return text, nil
}

// unsteady has the parts of an output that differ in each run, with their replacement. The width of
// columns depends on them, so several spaces become two.
var unsteady = []struct {
	pattern *regexp.Regexp
	instead string
}{
	{regexp.MustCompile(`\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)`), "TIME"},
	{regexp.MustCompile(`\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`), "UID"},
	{regexp.MustCompile(`(resourceVersion"?: )"?\d+"?`), "${1}VERSION"},
	{regexp.MustCompile(`(^|[^\w.:-])-?(\d+(\.\d+)?(h|ms|m|s|µs))+\b`), "${1}DURATION"},
	{regexp.MustCompile(`(sh\.helm\.release\.v1\.[\w.-]+\.v)\d+`), "${1}N"},
	{regexp.MustCompile(`(\S)  +`), "$1  "},
	{regexp.MustCompile(`\b((?:attempts|runs?|failures)"?: )\d+`), "${1}N"},
	{regexp.MustCompile(`\bfailed \d+×`), "failed N×"},
	{regexp.MustCompile(`(DURATION  )\d+  \d+(  |\n)`), "${1}N  N$2"},
}

// steady normalises the parts of an output that differ in each run.
func steady(text, dir, registry string) string {
	text = strings.ReplaceAll(text, dir, "WORK")
	if registry != "" {
		text = strings.ReplaceAll(text, registry, "REGISTRY")
	}
	for _, u := range unsteady {
		text = u.pattern.ReplaceAllString(text, u.instead)
	}
	return text
}

// rewrite writes a transcript into its script. It replaces the name of this run by $NS.
func (run *script) rewrite(name, file, text string) error {
	path, err := findScript(name)
	if err != nil {
		return err
	}
	script, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	before, rest, found := strings.Cut(string(script), "\n-- "+file+" --\n")
	if !found {
		return fmt.Errorf("%s has no file %s", path, file)
	}
	after := ""
	if at := strings.Index("\n"+rest, "\n-- "); at >= 0 {
		after = rest[at:]
	}
	text = strings.ReplaceAll(text, run.id, "$NS")
	return os.WriteFile(path, []byte(before+"\n-- "+file+" --\n"+text+after), 0o600)
}
