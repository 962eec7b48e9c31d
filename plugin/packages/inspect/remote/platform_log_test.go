package remote

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

func TestLogOfDeckhouseHasTheMaskedLinesOfOneApplication(t *testing.T) {
	log := `2026-01-02T03:04:01.1Z {"level":"info","msg":"login with hunter2-hunter2","name":"demo.shop","time":"x"}
2026-01-02T03:04:02.1Z {"level":"info","msg":"others: demo.shop2 demo.shop-b my-demo.shop"}
2026-01-02T03:04:03.1Z {"level":"error","msg":"demo.shop/main: form3r\"value failed","values":{"token":"form3r\"value"}}
2026-01-02T03:04:04.1Z panic in demo.shop
2026-01-02T03:04:05.1Z {"msg":"demo.gone has the password unkn0wn"}
`
	p := platform(t, "newer")
	p.ReadLog = func(ctx context.Context, l podlog.ControllerLog) ([]podlog.Record, time.Time, error) {
		return l.Read(ctx, stub.Log(log))
	}
	read := func(q journal.Query) *report.Logs {
		logs, err := debug.Client{Transport: p}.Logs(t.Context(), "demo.shop", q, 0)
		require.NoError(t, err)
		return logs
	}
	all := read(journal.Query{})
	assert.Equal(t, []report.LogLine{
		{Time: "2026-01-02T03:04:01Z", Source: "controller", Level: "INFO", Message: "login with <hidden>", Fields: []report.LogField{{Key: "name", Value: "demo.shop"}}},
		{Time: "2026-01-02T03:04:03Z", Source: "controller", Level: "ERROR", Message: "demo.shop/main: <hidden> failed", Fields: []report.LogField{{Key: "values", Value: `{"token":"<hidden>"}`}}},
		{Time: "2026-01-02T03:04:04Z", Source: "controller", Message: "panic in demo.shop"},
	}, all.Items)
	assert.Equal(t, all.Items[2:], read(journal.Query{Last: 1}).Items)
	assert.Equal(t, all.Items[1:], read(journal.Query{Since: time.Date(2026, 1, 2, 3, 4, 3, 0, time.UTC)}).Items)

	log += "2026-01-02T03:04:05.2Z demo.shop in the same second\n"
	next := read(journal.Query{After: all.Next})
	require.Len(t, next.Items, 1)
	assert.Empty(t, read(journal.Query{After: next.Next}).Items)

	_, err := debug.Client{Transport: p}.Logs(t.Context(), "demo.gone", journal.Query{}, 0)
	require.ErrorContains(t, err, `application "demo.gone" not found`, "its secrets are unknown")
}
