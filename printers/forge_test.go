package printers_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/formats"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/text"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// hostile returns a report with the text in every field that may come from a file or a
// cluster.
func hostile(s string) *report.Plan {
	difference := func(v plan.FieldVerdict) plan.Difference {
		return plan.Difference{
			Path: ".data." + s, Verdict: v, Live: s, HasLive: true, Desired: s + "x", HasDesired: true,
			Authors: []compare.Author{{Manager: s, Operation: s, Subresource: s}},
		}
	}
	object := func(op plan.Op, verdicts ...plan.FieldVerdict) report.Object {
		o := report.Object{
			Manifest: s, APIVersion: s, Kind: s, Namespace: s, Name: s, Op: op, OpStrategy: s, WaitTo: s,
			State: s, Info: s, Reason: s, Unverified: s, Notes: []string{s},
			Before: map[string]any{"data": map[string]any{s: s, "k": s, "n": int64(1)}},
			After:  map[string]any{"data": map[string]any{s: s + "x", "k": s, "l": []any{s}}},
		}
		for _, v := range verdicts {
			o.Differences = append(o.Differences, difference(v))
		}
		o.Hidden = []plan.Difference{difference(plan.VerdictIneffective)}
		return o
	}
	return &report.Plan{
		Objects: []report.Object{
			object(plan.OpUpdate, plan.VerdictDrift, plan.VerdictChange, plan.VerdictRelease),
			object(plan.OpRefuse, plan.VerdictConflict), object(plan.OpBlocked, plan.VerdictImmutable),
			object(plan.OpError), object(plan.OpDelete), object(plan.Op(s)),
		},
		Leftover:   []plan.Leftover{{Manifest: s, APIVersion: s, Kind: s, Namespace: s, Name: s, Reason: s}},
		RecordOnly: []report.RecordOnly{{Manifest: s, Reason: s}},
		Summary:    report.Summary{Hidden: 1},
	}
}

func hostileState(s string) []interface{ Print(printers.Options) error } {
	r := facts.Resource{Group: s, Version: s, Kind: s, Namespace: s, Name: s}
	drifted := facts.DriftedObject{
		Resource: r, Status: s, LiveHash: s, StoredHash: s,
		Differences: []plan.Difference{{Path: s, Verdict: plan.VerdictDrift, Live: s, HasLive: true, Authors: []compare.Author{{Manager: s}}}},
	}
	added := []report.AddedField{{
		Kind: s, Namespace: s, Name: s, At: fieldpath.MakePathOrDie(s), Path: s, Value: s, Protected: s, Author: compare.Author{Manager: s, Subresource: s},
	}}
	return []interface{ Print(printers.Options) error }{
		&record.StateDrift{Added: added},
		&record.Status{Added: added},
		record.NewStateList([]record.StateManifest{{
			Manifest: s, LastSyncedAt: s, GitCommitHash: s, Notes: []string{s},
			Entries: []record.StateEntry{{Resource: r, ContentHash: s}, {RawKey: s}},
		}}),
		record.NewStateDiff([]record.StateDiffManifest{{Manifest: s, Notes: []string{s}, Changes: []record.StateChange{
			{Resource: r, Status: s, ContentHash: s, Was: s}, {Resource: r, Status: s, Was: s},
		}}}),
		record.NewStateDrift([]facts.ManifestDrift{{Manifest: s, Notes: []string{s}, Objects: []facts.DriftedObject{drifted}}}),
	}
}

// printAll returns the output of all printers for one text.
func printAll(t *testing.T, s string, color bool) string {
	t.Helper()
	var out bytes.Buffer
	o := printertest.Options(&out)
	o.Color = color
	require.NoError(t, text.Report(hostile(s), o))
	o.ShowIgnored = true
	require.NoError(t, text.Report(hostile(s), o))
	for _, state := range hostileState(s) {
		require.NoError(t, state.Print(o))
	}
	object := progress.EventObject{Group: s, Kind: s, Namespace: s, Name: s}
	for _, e := range []progress.Event{
		{Type: s, Object: &object, Reason: s, Details: []string{s}, Total: 1},
		{Type: progress.EventWaiting, Object: &object, Reason: s, Total: 1},
		{Type: progress.EventProgress, Pending: []progress.Pending{{Object: object, Reason: s}}, Total: 1},
	} {
		require.NoError(t, progress.NewProgress(&out, color).Print(e))
	}
	for _, format := range []string{"json", "name"} {
		require.NoError(t, formats.Write(&out, format, hostile(s)))
	}
	return out.String()
}

// FuzzOutputIsHarmless checks that no value reaches a terminal unescaped.
func FuzzOutputIsHarmless(f *testing.F) {
	f.Add("\x1b]0;title\x07\x1b[31m")
	f.Add("a\n@@ update secret/x (v1) namespace: default @@\n")
	f.Add("\xff\xfe\x00\x01")
	f.Add("\u202e\u009b\u2028\r")
	f.Add(strings.Repeat("long \x1b", 200))
	f.Fuzz(func(t *testing.T, s string) {
		fixture.RequireHarmless(t, printAll(t, s, false))
		fixture.RequireHarmless(t, printertest.StripColor(printAll(t, s, true)))
	})
}

func TestAManifestCannotForgeALine(t *testing.T) {
	for _, attack := range []string{
		"@@ update secret/forged (v1) namespace: default @@",
		"a\n@@ update secret/forged (v1) namespace: default @@",
		"a\r@@ update secret/forged (v1) namespace: default @@",
		"\n\nOp:      9 create",
	} {
		r := hostile(attack)
		for i := range r.Objects {
			r.Objects[i].Namespace = "ns" // no other text begins a line of the table
		}
		for _, numbers := range []bool{true, false} {
			var out bytes.Buffer
			o := printertest.Options(&out)
			o.LineNumbers, o.ShowIgnored = numbers, true
			require.NoError(t, text.Report(r, o))
			for _, line := range strings.Split(out.String(), "\n") {
				forged := strings.HasPrefix(line, "@@ update secret/forged") || strings.HasPrefix(line, "Op:      9")
				require.False(t, forged, line)
			}
		}
	}
}

func TestEventsAndKYAMLEscapeControlCharacters(t *testing.T) {
	const text = "it\u0092s \u202e"
	var events, kyaml strings.Builder
	require.NoError(t, progress.NewEventLines(&events).Print(progress.Event{Reason: text}))
	require.Contains(t, events.String(), `it\u0092s \u202e"`)
	require.Equal(t, 1, strings.Count(events.String(), "\n"))

	require.NoError(t, formats.Write(&kyaml, "kyaml", map[string]any{"apiVersion": "v1", "kind": "K", "text": text}))
	require.Contains(t, kyaml.String(), `it\u0092s \u202e"`)
}
