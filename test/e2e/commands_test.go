package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/jsonpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// commands returns the commands of scripts, which doc.go describes.
func commands() map[string]func(*testscript.TestScript, bool, []string) {
	return map[string]func(*testscript.TestScript, bool, []string){
		"tazuna":           cmdTazuna,
		"kubectl":          cmdKubectl,
		"cpctl":            cmdCpctl,
		"follow":           cmdFollow,
		"follow-flags":     cmdFollowFlags,
		"agree":            cmdAgree,
		"code":             cmdCode,
		"writes":           cmdWrites,
		"apply-twice":      cmdApplyTwice,
		"writes-again":     cmdWritesAgain,
		"verdicts":         cmdVerdicts,
		"json":             cmdJSON,
		"waitfor":          cmdWaitfor,
		"terminal":         terminal,
		"on-terminal":      cmdOnTerminal,
		"replace":          cmdReplace,
		"mode":             cmdMode,
		"own-controlplane": cmdOwnControlplane,
		"package":          cmdPackage,
		"deckhouse":        cmdDeckhouse,
		"role":             cmdRole,
		"k9s":              cmdK9s,
		"registry":         cmdRegistry,
		"chart-repository": cmdChartRepository,
		"serve":            cmdServe,
		"push":             cmdPush,
		"expand":           cmdExpand,
		"extension-server": cmdExtensionServer,
		"skewed-clock":     cmdSkewedClock,
		"proxy":            cmdProxy,
		"requests":         cmdRequests,
		"transcript":       cmdTranscript,
		"captured-files":   cmdCapturedFiles,
		"capture":          cmdCapture,
		"restore":          cmdRestore,
	}
}

func cmdTazuna(ts *testscript.TestScript, neg bool, args []string) {
	run := of(ts)
	run.tazuna(ts, neg, args)
	if !neg {
		run.applied(ts, args)
	}
}

func (run *script) tazuna(ts *testscript.TestScript, neg bool, args []string) {
	run.beginRun(ts)
	run.exec(ts, neg, "kubectl-tazuna", run.addChartFlags(args)...)
	run.last = lastRun{arguments: args, output: readOutput(ts)}
}

// beginRun sets a new user agent for the next run of the plugin. The control plane counts requests
// by user agent.
func (run *script) beginRun(ts *testscript.TestScript) {
	run.runs++
	run.agent = fmt.Sprintf("kubectl-tazuna/e2e-%s-%d.", run.id, run.runs)
	ts.Setenv("TAZUNA_TEST_USER_AGENT", run.agent)
}

func cmdKubectl(ts *testscript.TestScript, neg bool, args []string) {
	run := of(ts)
	// kubectl may run the plugin.
	run.beginRun(ts)
	if r, isDone := run.linked.run(ts.Getenv("KUBECONFIG"), args); isDone {
		r.print(ts)
		run.checkCode(ts, neg, "kubectl", r.code)
		return
	}
	if at := slices.Index(args, "delete"); at >= 0 && args[0] != "tazuna" { // its own limit is a week
		args = slices.Insert(args, at+1, "--timeout=3m")
	}
	run.exec(ts, neg, "kubectl", args...)
	if !neg && len(args) > 0 && args[0] == "tazuna" {
		run.applied(ts, args[1:])
	}
}

func cmdCpctl(ts *testscript.TestScript, neg bool, args []string) {
	run := of(ts)
	run.exec(ts, neg, "controlplane", append(args, "--dir", run.controlplane)...)
}

// exec runs a program that must succeed, or fail if neg is set.
func (run *script) exec(ts *testscript.TestScript, neg bool, program string, args ...string) {
	run.checkExit(ts, neg, program, ts.Exec(program, args...))
	if program == "kubectl-tazuna" || slices.Index(args, "tazuna") == 0 {
		ts.Check(checkWarnings(args, run.code, ts.ReadFile("stdout"), ts.ReadFile("stderr")))
	}
}

// checkExit records the exit code in the result of a program. It must be zero unless neg is set.
func (run *script) checkExit(ts *testscript.TestScript, neg bool, program string, result error) {
	code, err := exitCode(result)
	ts.Check(err)
	run.checkCode(ts, neg, program, code)
}

// print makes a result the output of the current step.
func (r result) print(ts *testscript.TestScript) {
	fmt.Fprint(ts.Stdout(), r.stdout)
	fmt.Fprint(ts.Stderr(), r.stderr)
}

func (run *script) checkCode(ts *testscript.TestScript, neg bool, program string, code int) {
	run.code = code
	switch {
	case neg && code == 0:
		ts.Fatalf("%s succeeded, but should have failed", program)
	case !neg && code != 0:
		ts.Fatalf("%s ended with exit code %d", program, code)
	}
}

func cmdCode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: code N")
	}
	if got := strconv.Itoa(of(ts).code); got != args[0] {
		ts.Fatalf("the exit code was %s, wanted %s", got, args[0])
	}
}

func cmdWrites(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) != 1 {
		ts.Fatalf("usage: [!] writes N")
	}
	run := of(ts)
	// Without this check, a program that ignores the user agent would seem to write nothing.
	if len(run.requests(ts, run.agent, false)) == 0 {
		ts.Fatalf("the control plane saw no request with the user agent %s", run.agent)
	}
	written := run.requests(ts, run.agent, true)
	if (strconv.Itoa(len(written)) == args[0]) == neg {
		ts.Fatalf("%d write requests:\n%s", len(written), strings.Join(written, "\n"))
	}
}

func cmdRequests(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) > 0 {
		ts.Fatalf("usage: requests")
	}
	run := of(ts)
	fmt.Fprintln(ts.Stdout(), strings.Join(run.requests(ts, run.agent, false), "\n"))
}

// requests returns the requests of one run as JSON texts, or only its write requests.
func (run *script) requests(ts *testscript.TestScript, agent string, writes bool) []string {
	found, err := run.fetchRequests(agent, writes)
	ts.Check(err)
	return found
}

func cmdApplyTwice(ts *testscript.TestScript, neg bool, args []string) {
	if neg {
		ts.Fatalf("unsupported: ! apply-twice")
	}
	run, apply := of(ts), append([]string{"apply", "--yes"}, args...)
	run.tazuna(ts, false, apply)
	run.tazuna(ts, false, append([]string{"diff"}, args...))
	run.tazuna(ts, false, apply)
	cmdWrites(ts, false, []string{"0"})
	run.again.done++
}

func cmdJSON(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) < 1 || len(args) > 2 {
		ts.Fatalf("usage: [!] json TEMPLATE [WANT]")
	}
	want := ""
	if len(args) == 2 {
		want = args[1]
	}
	got, err := query(ts.ReadFile("stdout"), args[0])
	ts.Check(err)
	if (got == want) == neg {
		ts.Fatalf("%s is\n%s\nwanted\n%s", args[0], got, want)
	}
}

// query applies a kubectl jsonpath to a JSON document. Missing fields are empty.
func query(document, template string) (string, error) {
	var data any
	if err := json.Unmarshal([]byte(document), &data); err != nil {
		return "", fmt.Errorf("standard output isn't JSON: %w", err)
	}
	path := jsonpath.New("json").AllowMissingKeys(true)
	if err := path.Parse(template); err != nil {
		return "", err
	}
	var out bytes.Buffer
	err := path.Execute(&out, data)
	return out.String(), err
}

// waitPause is the time between two attempts. An attempt of waitfor may start a program, which takes
// CPU time from the servers. So its pause grows to maxWaitPause.
const (
	waitPause    = 200 * time.Millisecond
	maxWaitPause = time.Second
)

func cmdWaitfor(ts *testscript.TestScript, neg bool, args []string) {
	patience, match := 30*time.Second, regexp.MustCompile("")
	for len(args) > 2 && (args[0] == "-t" || args[0] == "-m") {
		var err error
		if args[0] == "-t" {
			patience, err = time.ParseDuration(args[1])
		} else {
			match, err = regexp.Compile("(?m)" + args[1])
		}
		ts.Check(err)
		args = args[2:]
	}
	if neg || len(args) == 0 {
		ts.Fatalf("usage: waitfor [-t DURATION] [-m REGEXP] PROGRAM ARG...")
	}
	deadline := time.Now().Add(patience)
	for pause := waitPause; ; pause = min(pause*3/2, maxWaitPause) {
		r, isLinked := of(ts).attempt(ts, args[0], args[1:])
		// With its last newline, every output would end in an empty line, which matches "^$".
		isMet := r.code == 0 && match.MatchString(strings.TrimSuffix(r.stdout, "\n"))
		if isMet {
			if isLinked {
				r.print(ts)
			}
			return
		}
		if time.Now().After(deadline) {
			ts.Fatalf("still failing after %s, with exit code %d:\n%s%s", patience, r.code, r.stdout, r.stderr)
		}
		time.Sleep(pause)
	}
}

// attempt runs a program that may fail, or may not exist yet. With isLinked, the script hasn't seen its output.
func (run *script) attempt(ts *testscript.TestScript, program string, args []string) (_ result, isLinked bool) {
	if program == "kubectl" {
		if r, isDone := run.linked.run(ts.Getenv("KUBECONFIG"), args); isDone {
			return r, true
		}
	}
	code, err := exitCode(ts.Exec(program, args...))
	if err != nil {
		return result{stderr: err.Error(), code: 1}, false
	}
	return result{stdout: ts.ReadFile("stdout"), stderr: ts.ReadFile("stderr"), code: code}, false
}

func cmdOwnControlplane(ts *testscript.TestScript, neg bool, args []string) {
	isFlag := func(arg string) bool { return strings.HasPrefix(arg, "--") }
	flags := slice.Filter(args, isFlag)
	args = slice.Reject(args, isFlag)
	if neg || len(args) > 1 {
		ts.Fatalf("usage: own-controlplane [CONTEXT] [--FLAG...]")
	}
	run := of(ts)
	own := run.takeOwn(ts, flags)
	if len(args) == 1 {
		ts.Check(os.Symlink(own.controlplane, ts.MkAbs("cp"+args[0])))
		ts.Check(addContext(ts.Getenv("KUBECONFIG"), args[0], own.kubeconfig))
		return
	}
	run.controlplane = own.controlplane
	ts.Check(run.use(ts, own.kubeconfig))
}

// takeOwn returns a control plane that no other script uses until this one ends.
func (run *script) takeOwn(ts *testscript.TestScript, flags []string) site {
	if len(flags) > 0 {
		own, err := run.start(ts.MkAbs(newID("cp")), flags...)
		ts.Check(err)
		ts.Defer(func() { assert.NoError(run.spare.t, own.stop()) })
		return own
	}
	own, err := run.spare.take(run.site)
	ts.Check(err)
	ts.Defer(func() { run.spare.offer(own) })
	return own
}

// addContext adds the current context of another kubeconfig under a name.
func addContext(path, name, otherPath string) error {
	config, err := clientcmd.LoadFromFile(path)
	if err != nil {
		return err
	}
	other, err := clientcmd.LoadFromFile(otherPath)
	if err != nil {
		return err
	}
	context := other.Contexts[other.CurrentContext]
	config.Clusters[name], config.AuthInfos[name] = other.Clusters[context.Cluster], other.AuthInfos[context.AuthInfo]
	context.Cluster, context.AuthInfo = name, name
	config.Contexts[name] = context
	return clientcmd.WriteToFile(*config, path)
}
