package e2e

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

var flagPattern = regexp.MustCompile(`--[a-z-]+(=[a-z,-]+)?`)

// listLastFlags returns the flags in the last line of a text.
func listLastFlags(text string) []string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	flags := flagPattern.FindAllString(lines[len(lines)-1], -1)
	return slices.DeleteFunc(flags, func(flag string) bool { return flag == "--yes" }) // as in "apply --yes will stop"
}

// cmdAgree runs every command that judges a plan, and apply last. They must report the same obstacle and the same flags.
func cmdAgree(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: agree TYPE DIFF,SAVE,DRY-RUN,APPLY ARG...")
	}
	codes := strings.Split(args[1], ",")
	step := func(code string, words ...string) (stdout, stderr string) {
		of(ts).tazuna(ts, code != "0", slices.Concat(words, args[2:]))
		cmdCode(ts, false, []string{code})
		return ts.ReadFile("stdout"), ts.ReadFile("stderr")
	}
	saved, _ := step(codes[1], "plan", "--save", "agreed.json", "--exit-code=false", "-o", "json")
	all := readObstacles(ts, saved)
	if len(all) == 0 || string(all[0].Type) != args[0] {
		ts.Fatalf("the first obstacle of plan --save isn't %s: %v", args[0], all)
	}
	lasting := all.Lasting()
	flags := strings.Fields(lasting.FormatFlags())
	checkFlags := func(command, stderr string) {
		if len(flags) > 0 && !slices.Equal(listLastFlags(stderr), flags) {
			ts.Fatalf("%s doesn't end with the flags %v", command, flags)
		}
	}

	compared, stderr := step(codes[0], "diff", "--exit-code=false", "-o", "json")
	checkFlags("diff", stderr)
	if got := readObstacles(ts, compared).Lasting(); fmt.Sprint(got) != fmt.Sprint(lasting) {
		ts.Fatalf("diff has the obstacles %v, and plan --save has %v", got, lasting)
	}
	comment, _ := step(codes[0], "diff", "--exit-code=false", "-o", "markdown")
	hasTitle := regexp.MustCompile(`<p><b>.* will (refuse|leave)`).MatchString(comment)
	if hasTitle != (len(lasting) > 0) || !strings.Contains(comment, lasting.FormatFlags()) {
		ts.Fatalf("the comment doesn't have the obstacles %v", lasting)
	}
	_, stderr = step(codes[2], "apply", "--dry-run")
	checkFlags("the dry run", stderr)
	_, stderr = step(codes[3], "apply", "--yes")
	checkFlags("apply", stderr)
}

func readObstacles(ts *testscript.TestScript, document string) plan.Obstacles {
	var report struct{ Obstacles plan.Obstacles }
	ts.Check(json.Unmarshal([]byte(document), &report))
	return report.Obstacles
}

// cmdFollowFlags repeats the last run of the plugin with the flags of its last line. That must succeed.
func cmdFollowFlags(ts *testscript.TestScript, neg bool, args []string) {
	last := of(ts).last
	if flags := listLastFlags(ts.ReadFile("stderr")); neg || !slices.Equal(flags, args) {
		ts.Fatalf("the last line has the flags %v, wanted %v", flags, args)
	}
	cmdTazuna(ts, false, slices.Concat(last.arguments, args))
}
