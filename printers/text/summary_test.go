package text

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func TestSummaryRows(t *testing.T) {
	objects := []report.Object{
		{Namespace: "b", Name: "x", Kind: "B", Op: plan.OpUpdate},
		{Namespace: "b", Name: "x", Kind: "A", APIVersion: "v2", Op: plan.OpUpdate},
		{Namespace: "b", Name: "x", Kind: "A", APIVersion: "v1", Op: plan.OpUpdate},
		{Namespace: "b", Name: "w", Kind: "Z", WaitTo: "reconcile"},
		{Namespace: "a", Name: "same", Kind: "A"},
		{Name: "cluster", Kind: "C", Op: plan.OpDelete},
	}
	var got []string
	for _, o := range selectTableRows(objects) {
		got = append(got, o.Namespace+"/"+o.Name+"/"+o.Kind+"/"+o.APIVersion)
	}
	require.Equal(t, []string{"/cluster/C/", "b/w/Z/", "b/x/A/v1", "b/x/A/v2", "b/x/B/"}, got,
		"sorted; an object that only waits is listed, one without operation and wait is not")
	require.Equal(t, "b", objects[0].Namespace, "the order of the report doesn't change")
}

func TestSummaryCells(t *testing.T) {
	p := newPrinter(printertest.Options(nil))
	ages := map[time.Duration]string{
		30 * time.Second: "30s", 5 * time.Minute: "5m", 7 * time.Hour: "7h", 50 * time.Hour: "2d2h",
	}
	for ago, want := range ages {
		at := printertest.Now.Add(-ago)
		require.Equal(t, want, p.summaryCells(report.Object{Created: &at})[3].Text)
	}
	cells := p.summaryCells(report.Object{})
	require.Equal(t, "(cluster)", cells[0].Text)
	require.Empty(t, cells[3].Text, "a missing object has no age")
	require.Nil(t, p.summaryCells(report.Object{State: "ok"})[7].Color)
	require.NotNil(t, p.summaryCells(report.Object{State: "fail"})[7].Color)
}

func TestCounts(t *testing.T) {
	require.Equal(t, "1 create, 2 delete, 3 update, 4 noop, 5 exists",
		opCounts(report.Summary{Create: 1, Delete: 2, Update: 3, Noop: 4, Exists: 5}))
	require.Equal(t, "0 create, 0 delete, 0 update, 0 noop, 0 exists, 1 adopt, 2 replace, 3 refused, 4 blocked, 5 failed",
		opCounts(report.Summary{Adopt: 1, Replace: 2, Refused: 3, Blocked: 4, Failed: 5}))
	require.Equal(t, "1 reconcile, 2 delete, 3 noop", waitCounts(report.Summary{Reconcile: 1, WaitGone: 2, WaitNoop: 3}))
}
