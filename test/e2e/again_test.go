package e2e

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
)

// again repeats the last successful apply and the last destroy of every script. The repeated run
// must have nothing to do and write nothing. Only the last ones are repeated, since each run takes
// a quarter of a second.
type again struct {
	// applies is the number of successful applies in the script, and done how many have run so far.
	applies, done int
	// destroys and destroyed are the same numbers for destroy.
	destroys, destroyed int
	// variables has the names of the environment variables that the script may have set.
	variables []string
	// exempt is the reason why the repeated apply may write; empty if it may not.
	exempt string
	// isFollowing is set during the command follow. Its runs aren't counted, and each is repeated.
	isFollowing bool
}

var (
	destroyLine = regexp.MustCompile(`^(\[[^]]*\]\s*)*(kubectl )?tazuna destroy\b`)

	applyLine = regexp.MustCompile(`^(\[[^]]*\]\s*)*(apply-twice|(kubectl )?tazuna (apply|state sync))\b`)
	envLine   = regexp.MustCompile(`^(\[[^]]*\]\s*)*env\s+(.*)`)
)

// readAgain reads the lines of a script before it runs.
func readAgain(script string, known []string) again {
	var a again
	for _, v := range known {
		name, _, _ := strings.Cut(v, "=")
		a.variables = append(a.variables, name)
	}
	commands, _, _ := strings.Cut(script, "\n-- ")
	for line := range strings.Lines(commands) {
		line = strings.TrimSpace(line)
		if applyLine.MatchString(line) && !strings.Contains(line, "--dry-run") {
			a.applies++
		}
		if destroyLine.MatchString(line) && !strings.Contains(line, "--dry-run") {
			a.destroys++
		}
		if m := envLine.FindStringSubmatch(line); m != nil {
			for _, word := range strings.Fields(m[2]) {
				if name, _, ok := strings.Cut(word, "="); ok {
					a.variables = append(a.variables, name)
				}
			}
		}
	}
	return a
}

// prepareAgain reads the script that will run.
func (run *script) prepareAgain(env *testscript.Env) error {
	name := scriptName(env)
	path, err := findScript(name)
	if err != nil {
		return err
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	run.again = readAgain(string(text), env.Vars)
	env.Defer(func() {
		// A script that was skipped, or that failed at its first apply, has run none.
		if a := run.again; a.done > 0 && a.done < a.applies || a.destroyed > 0 && a.destroyed < a.destroys {
			run.unrepeatedScripts.add(name)
		}
	})
	return nil
}

// unrepeatedScripts has the scripts whose last apply wasn't repeated. Either they failed before it, or
// readAgain counts their lines wrongly.
type unrepeatedScripts struct {
	mu    sync.Mutex
	names []string
}

func (u *unrepeatedScripts) add(name string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.names = append(u.names, name)
}

// applied is called after each successful run of the plugin.
func (run *script) applied(ts *testscript.TestScript, args []string) {
	switch {
	case run.again.isFollowing:
		if !isDestroy(args) && !isApply(args) {
			return
		}
	case isDestroy(args):
		if run.again.destroyed++; run.again.destroyed != run.again.destroys {
			return
		}
	case isApply(args):
		if run.again.done++; run.again.done != run.again.applies || run.again.exempt != "" {
			return
		}
	default:
		return
	}
	if slices.Contains(args, "-") || slices.Contains(args, "--always-write") { // "-" is the stdin of the script, which can't be read twice
		return
	}
	run.askAgain(ts, args)
}

// askAgain repeats a run and checks that it writes nothing.
func (run *script) askAgain(ts *testscript.TestScript, args []string) {
	agent := fmt.Sprintf("kubectl-tazuna/e2e-%s-again.", run.id)
	out, err := run.beside(ts, agent, args)
	if err != nil {
		ts.Fatalf("repeated %s (the harness repeats the last one): %v\n%s", args[0], err, out)
	}
	if len(run.requests(ts, agent, false)) == 0 {
		ts.Fatalf("the control plane saw no request of the second run")
	}
	if written := run.requests(ts, agent, true); len(written) > 0 {
		ts.Fatalf("the repeated %s made %d write requests (if the apply must write, use writes-again REASON):\n%s\n%s",
			args[0], len(written), strings.Join(written, "\n"), out)
	}
}

// isDestroy reports whether a run deletes all objects.
func isDestroy(args []string) bool { return len(args) > 0 && args[0] == "destroy" && !isDryRun(args) }

func isDryRun(args []string) bool {
	return slices.ContainsFunc(args, func(a string) bool { return strings.HasPrefix(a, "--dry-run") })
}

// isApply reports whether a run may write.
func isApply(args []string) bool {
	if isDryRun(args) {
		return false
	}
	return len(args) > 0 && args[0] == "apply" || len(args) > 1 && args[0] == "state" && args[1] == "sync"
}

// beside runs the plugin without changing the output that the script sees.
func (run *script) beside(ts *testscript.TestScript, agent string, args []string) (string, error) {
	cmd := exec.Command(filepath.Join(run.bin, "kubectl-tazuna"), run.addChartFlags(append(slices.Clone(args), "--yes"))...)
	cmd.Dir = ts.MkAbs(".")
	for _, name := range run.again.variables {
		cmd.Env = append(cmd.Env, name+"="+ts.Getenv(name))
	}
	cmd.Env = append(cmd.Env, "TAZUNA_TEST_USER_AGENT="+agent)
	out, err := cmd.CombinedOutput()
	var exited *exec.ExitError
	if errors.As(err, &exited) {
		err = fmt.Errorf("exit code %d", exited.ExitCode())
	}
	return string(out), err
}

// cmdWritesAgain exempts the last apply of a script, with a reason.
func cmdWritesAgain(ts *testscript.TestScript, neg bool, args []string) {
	reason := strings.TrimSpace(strings.Join(args, " "))
	if neg || reason == "" {
		ts.Fatalf("usage: writes-again REASON")
	}
	of(ts).again.exempt = reason
}

func TestReadAgainCountsApplies(t *testing.T) {
	script := strings.Join([]string{
		"# tazuna apply in a comment",
		"tazuna apply --yes -f a.yaml",
		"env NO_COLOR=1 B=2",
		"! tazuna apply -f b.yaml",
		"tazuna apply --dry-run=server -f b.yaml",
		"[unix] env C=3",
		"[unix] tazuna state sync --yes",
		"kubectl tazuna apply -y -f a.yaml",
		"tazuna diff -f a.yaml",
		"apply-twice -f a.yaml",
		"! tazuna destroy --yes",
		"tazuna destroy --yes --dry-run=client",
		"tazuna destroy --yes",
		"-- a.yaml --",
		"tazuna apply",
	}, "\n")
	got := readAgain(script, []string{"HOME=/x", "PATH=/y"})
	assert.Equal(t, 4, got.applies)
	assert.Equal(t, 1, got.destroys)
	assert.Equal(t, []string{"HOME", "PATH", "NO_COLOR", "B", "C"}, got.variables)
}
