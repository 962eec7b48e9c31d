package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestSummary(t *testing.T) {
	pass := []event{{"run", "x/a", "TestA", "", 0}, {"output", "x/a", "TestA", "noise\n", 0}, {"pass", "x/a", "TestA", "", 0}}
	skip := []event{{"output", "x/a", "TestB", "    b_test.go:3: seed 7\n    b_test.go:4: needs sops\n", 0}, {"skip", "x/a", "TestB", "", 0}}
	end := []event{{"output", "x/a", "", "PASS\n", 0}, {"output", "x/a", "", "ok x/a\n", 0}, {"pass", "x/a", "", "", 0}}
	crash := []event{{"output", "x/a", "TestC", "panic: boom\n", 0}, {"output", "x/a", "", "FAIL x/a\n", 0}, {"fail", "x/a", "", "", 0}}
	tests := map[string]struct {
		events       [][]event
		shown, total string
		green        bool
	}{
		"a skip has its reason": {
			[][]event{pass, skip, end}, "ok x/a\n", "skipped 1: needs sops (a TestB)\n1 passed, 0 failed, 1 skipped\n", true,
		},
		"another run passes the skipped test": {
			[][]event{{{"pass", "x/a", "TestB", "", 0}}, skip, end}, "ok x/a\n", "1 passed, 0 failed, 0 skipped\n", true,
		},
		"a crash fails the running test": {
			[][]event{pass, crash}, "panic: boom\nFAIL x/a\n", "failed: a\nfailed: a TestC\n1 passed, 1 failed, 0 skipped\n", false,
		},
		"a failed script names its line": {
			[][]event{{{"output", "x/a", "TestD", "  FAIL: d.txtar:7: no match\n", 0}, {"fail", "x/a", "TestD", "", 0}}},
			"  FAIL: d.txtar:7: no match\n", "failed: a TestD d.txtar:7: no match\n0 passed, 1 failed, 0 skipped\n", false,
		},
		"a build fails": {
			[][]event{pass, end, {{"build-output", "", "", "a.go:1: undefined\n", 0}, {"fail", "x/b", "", "", 0}}},
			"ok x/a\na.go:1: undefined\n", "failed: b\n1 passed, 0 failed, 0 skipped\n", false,
		},
		"a long output is shortened": {
			[][]event{slices.Repeat([]event{{"output", "x/a", "", ".", 0}}, 115), {{"fail", "x/a", "", "", 0}}},
			strings.Repeat(".", 30) + "[5 lines omitted]\n" + strings.Repeat(".", 80), "failed: a\n0 passed, 0 failed, 0 skipped\n", false,
		},
		"go test is killed": {[][]event{{{"start", "x/a", "", "", 0}}, pass}, "", "1 passed, 0 failed, 0 skipped\n", false},
		"no test":           {nil, "", "0 passed, 0 failed, 0 skipped\n", false},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			var in strings.Builder
			for _, events := range test.events {
				for _, e := range events {
					if err := json.NewEncoder(&in).Encode(e); err != nil {
						t.Fatal(err)
					}
				}
			}
			for total, want := range map[bool]string{false: test.shown, true: test.total} {
				var out strings.Builder
				err := run(strings.NewReader(in.String()), &out, total)
				if out.String() != want || (err == nil) != test.green {
					t.Errorf("total=%t: got %q and error %v, want %q", total, out.String(), err, want)
				}
			}
		})
	}
}

func TestRunEndsWithItsTenSlowestTests(t *testing.T) {
	all := newTally()
	pass := func(test string, seconds float64) { all.add(event{"pass", "x/a", test, "", seconds}) }
	pass("", 500)
	pass("TestScripts/parallel", 90)
	pass("TestScripts", 0.5)
	pass("TestTable/row", 60)
	pass("TestTable", 61.25)
	pass("TestTwice", 40)
	pass("TestTwice", 2)
	want := "slow:   90.0 s  a TestScripts/parallel\nslow:   61.2 s  a TestTable\nslow:   40.0 s  a TestTwice\n"
	for seconds := 9; seconds > 0; seconds-- {
		name := fmt.Sprint("Test", seconds)
		pass(name, float64(seconds))
		if seconds > 2 {
			want += fmt.Sprintf("slow:    %d.0 s  a %s\n", seconds, name)
		}
	}
	want += "14 passed, 0 failed, 0 skipped\n"
	if got := all.format(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
