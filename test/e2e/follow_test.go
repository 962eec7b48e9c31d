package e2e

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"github.com/rogpeppe/go-internal/testscript"
	"github.com/stretchr/testify/assert"
)

// lastRun is the last step tazuna of a script.
type lastRun struct {
	arguments []string
	output    string
}

const stepPrograms = `(?:\w+=true )?(?:kubectl(?:-tazuna)?|helm|flux) `

// printedStep matches a command in quotes, or one that ends its line after a colon or an indent.
var printedStep = regexp.MustCompile("`(" + stepPrograms + "[^`\n]+)`" +
	`|"(` + stepPrograms + `[^"\n]+)"` +
	`|(?m:(?:: +|^ +)(` + stepPrograms + `[^\r\n]+))`)

func readOutput(ts *testscript.TestScript) string {
	return ansi.Strip(ts.ReadFile("stdout") + ts.ReadFile("stderr"))
}

// findStep returns the first printed command that contains a text, or "".
func findStep(output, text string) string {
	for _, match := range printedStep.FindAllStringSubmatch(output, -1) {
		if line := cmp.Or(match[1:]...); strings.Contains(line, text) {
			return line
		}
	}
	return ""
}

func cmdFollow(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) == 0 {
		ts.Fatalf("usage: [!] follow TEXT|FLAG [ARG...]")
	}
	run := of(ts)
	run.again.isFollowing = true
	defer func() { run.again.isFollowing = false }()
	if strings.HasPrefix(args[0], "--") {
		if !regexp.MustCompile(regexp.QuoteMeta(args[0]) + `[^\w-]`).MatchString(run.last.output) {
			ts.Fatalf("the last run doesn't advise %s", args[0])
		}
		cmdTazuna(ts, neg, slices.Concat(run.last.arguments, args))
		return
	}
	line := findStep(readOutput(ts)+run.last.output, args[0])
	if line == "" {
		ts.Fatalf("no printed command contains %q", args[0])
	}
	for step := range strings.SplitSeq(line, " && ") {
		ts.Logf("[follows] %s", step)
		followStep(ts, neg, append(splitWords(step), args[1:]...))
	}
}

func followStep(ts *testscript.TestScript, neg bool, words []string) {
	name, value, isVariable := strings.Cut(words[0], "=")
	switch {
	case isVariable:
		ts.Setenv(name, value)
		of(ts).again.variables = append(of(ts).again.variables, name)
		followStep(ts, neg, words[1:])
	case name == "kubectl-tazuna":
		cmdTazuna(ts, neg, words[1:])
	case name == "kubectl":
		cmdKubectl(ts, neg, words[1:])
	default:
		of(ts).exec(ts, neg, name, words[1:]...)
	}
}

func TestHarnessFindsThePrintedStep(t *testing.T) {
	for output, want := range map[string]string{
		"Logs: kubectl tazuna logs web\nNext: kubectl tazuna rollback web\n": "kubectl tazuna rollback web",
		"or run `helm rollback web 1` first":                                 "helm rollback web 1",
		`{"next": "kubectl-tazuna rollback web", "step": "ready"}`:           "kubectl-tazuna rollback web",
		"a rollback with kubectl rollback may help":                          "",
	} {
		assert.Equal(t, want, findStep(output, "rollback"))
	}
}
