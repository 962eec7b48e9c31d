package main

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

func TestSummary(t *testing.T) {
	pass := []event{{"run", "x/a", "TestA", ""}, {"output", "x/a", "TestA", "noise\n"}, {"pass", "x/a", "TestA", ""}}
	skip := []event{{"output", "x/a", "TestB", "    b_test.go:3: seed 7\n    b_test.go:4: needs sops\n"}, {"skip", "x/a", "TestB", ""}}
	end := []event{{"output", "x/a", "", "PASS\n"}, {"output", "x/a", "", "ok x/a\n"}, {"pass", "x/a", "", ""}}
	crash := []event{{"output", "x/a", "TestC", "panic: boom\n"}, {"output", "x/a", "", "FAIL x/a\n"}, {"fail", "x/a", "", ""}}
	tests := map[string]struct {
		events       [][]event
		shown, total string
		green        bool
	}{
		"a skip has its reason": {
			[][]event{pass, skip, end}, "ok x/a\n", "skipped 1: needs sops (a TestB)\n1 passed, 0 failed, 1 skipped\n", true,
		},
		"another run passes the skipped test": {
			[][]event{{{"pass", "x/a", "TestB", ""}}, skip, end}, "ok x/a\n", "1 passed, 0 failed, 0 skipped\n", true,
		},
		"a crash fails the running test": {
			[][]event{pass, crash}, "panic: boom\nFAIL x/a\n", "failed: a\nfailed: a TestC\n1 passed, 1 failed, 0 skipped\n", false,
		},
		"a failed script names its line": {
			[][]event{{{"output", "x/a", "TestD", "  FAIL: d.txtar:7: no match\n"}, {"fail", "x/a", "TestD", ""}}},
			"  FAIL: d.txtar:7: no match\n", "failed: a TestD d.txtar:7: no match\n0 passed, 1 failed, 0 skipped\n", false,
		},
		"a build fails": {
			[][]event{pass, end, {{"build-output", "", "", "a.go:1: undefined\n"}, {"fail", "x/b", "", ""}}},
			"ok x/a\na.go:1: undefined\n", "failed: b\n1 passed, 0 failed, 0 skipped\n", false,
		},
		"a long output is shortened": {
			[][]event{slices.Repeat([]event{{"output", "x/a", "", "."}}, 115), {{"fail", "x/a", "", ""}}},
			strings.Repeat(".", 30) + "[5 lines omitted]\n" + strings.Repeat(".", 80), "failed: a\n0 passed, 0 failed, 0 skipped\n", false,
		},
		"go test is killed": {[][]event{{{"start", "x/a", "", ""}}, pass}, "", "1 passed, 0 failed, 0 skipped\n", false},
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
