package text

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

// annotated returns the diff of two YAML bodies with differences.
func annotated(t *testing.T, before, after string, differences ...plan.Difference) string {
	t.Helper()
	var out bytes.Buffer
	o := printertest.Options(&out)
	o.LineNumbers, o.Context = false, 0
	require.NoError(t, printBlocks(&report.Plan{Objects: []report.Object{{
		APIVersion: "v1", Kind: "X", Name: "x", Op: plan.OpUpdate,
		Before: printertest.Body(t, before), After: printertest.Body(t, after), Differences: differences,
	}}}, o))
	return out.String()
}

const xHeader = "@@ update x/x (v1) cluster @@\n"

func TestAnnotateChoosesTheLine(t *testing.T) {
	drift := func(path string) plan.Difference {
		return plan.Difference{Path: path, Verdict: plan.VerdictDrift, HasLive: true}
	}
	tests := map[string]struct {
		before, after string
		difference    plan.Difference
		want          string
	}{
		"the live value": {"a: 1", "a: 2", drift(".a"), "- a: 1  # drift: author unknown\n+ a: 2\n"},
		"a removed value": {
			"a: 1", "{a: 1, b: 2}", drift(".b"), "  ...\n+ b: 2  # drift: author unknown\n",
		},
		"an added value": {
			"{a: 1, b: 2}", "a: 1", drift(".b"), "  ...\n- b: 2  # drift: author unknown\n",
		},
		"the first changed line of a subtree": {
			"a: {b: 1, c: 2, d: 3}", "a: {b: 1, c: 9, d: 9}", drift(".a"),
			"  ...\n-   c: 2  # drift: author unknown\n-   d: 3\n+   c: 9\n+   d: 9\n",
		},
		"a value that the server will add": {
			"a: 1", "a: 2", plan.Difference{Path: ".a", Verdict: plan.VerdictServer}, "- a: 1\n+ a: 2  # by the server\n",
		},
		"a value that the server will remove": {
			"{a: 1, b: 2}", "a: 1", plan.Difference{Path: ".b", Verdict: plan.VerdictServer}, "  ...\n- b: 2  # by the server\n",
		},
		"a new element next to a similar one": {
			"p: [{name: a, port: 80}]", "p: [{name: b, port: 80, protocol: UDP}]",
			plan.Difference{Path: `.p[port=80,protocol="UDP"]`, Verdict: plan.VerdictDrift},
			"  ...\n- - name: a\n+ - name: b  # drift: author unknown\n  ...\n+   protocol: UDP\n",
		},
		"inside a text": {
			"s: \"one\\ntwo\\nthree\\n\"", "s: \"one\\n2\\nthree\\n\"", drift(".s"),
			"  ...\n-   two  # drift: author unknown\n+   2\n",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, xHeader+test.want, annotated(t, test.before, test.after, test.difference))
		})
	}
}

func TestAnnotateFallsBackToNotes(t *testing.T) {
	got := annotated(t, "a: 1\nkeep: 1", "a: 2\nkeep: 1",
		plan.Difference{Path: ".keep", Verdict: plan.VerdictRelease, Authors: []compare.Author{{Manager: "m"}}},
		plan.Difference{Path: ".gone", Verdict: plan.VerdictDrift},
		plan.Difference{Path: "unreadable", Verdict: plan.VerdictServer})
	require.Equal(t, xHeader+"- a: 1\n+ a: 2\n"+
		"  # .keep: not in the files, but kept by m\n  # .gone: drift: author unknown\n  # unreadable: by the server\n", got)
}

func TestAnnotateJoinsCommentsOfALine(t *testing.T) {
	got := annotated(t, "a: 1", "a: 2",
		plan.Difference{Path: ".a", Verdict: plan.VerdictDrift, HasLive: true},
		plan.Difference{Path: ".a", Verdict: plan.VerdictDrift, HasLive: true},
		plan.Difference{Path: ".a", Verdict: plan.VerdictImmutable, HasLive: true})
	require.Equal(t, xHeader+"- a: 1  # drift: author unknown; immutable\n+ a: 2\n", got, "equal comments are printed once")
}

func TestUpdateWithoutVisibleChangeGetsNote(t *testing.T) {
	require.Equal(t, xHeader+"  # no line of the object changes\n", annotated(t, "a: 1", "a: 1"))
	require.Equal(t, xHeader+"  # no line of the object changes\n  # .b: not in the files, but kept by m\n",
		annotated(t, "a: 1", "a: 1", plan.Difference{
			Path: ".b", Verdict: plan.VerdictRelease, Authors: []compare.Author{{Manager: "m"}},
		}))
}
