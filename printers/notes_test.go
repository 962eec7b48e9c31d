package printers

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

func TestNotes(t *testing.T) {
	require.Empty(t, NoteLines(&report.Plan{}, Options{}))
	r := &report.Plan{Summary: report.Summary{Hidden: 2}}
	require.Equal(t, []string{"2 differences that the server undoes are hidden (--show-ignored)"}, NoteLines(r, Options{Explain: true}))
	require.Empty(t, NoteLines(r, Options{}))
	require.Empty(t, NoteLines(r, Options{Explain: true, ShowIgnored: true}))
	require.Equal(t, "left over: configmap/a (v1) cluster (removed from the files; --prune deletes)",
		NoteLines(&report.Plan{Leftover: []plan.Leftover{{APIVersion: "v1", Kind: "ConfigMap", Name: "a"}}}, Options{})[0])
	require.Equal(t, "left over: configmap/a (v1) cluster (it can't be read)",
		NoteLines(&report.Plan{Leftover: []plan.Leftover{{APIVersion: "v1", Kind: "ConfigMap", Name: "a", Reason: "it can't be read", Destroy: true}}}, Options{})[0])
}
