package text

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/fatih/color"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func TestReportGolden(t *testing.T) {
	r := printertest.SampleReport(t)
	printertest.GoldenPlainAndColored(t, "report", func(o printers.Options) error { return Report(r, o) })
	printertest.GoldenPlainAndColored(t, "report-ignored", func(o printers.Options) error {
		o.ShowIgnored, o.LineNumbers, o.Context = true, false, 0
		return Report(r, o)
	})
}

func TestReportWithoutChanges(t *testing.T) {
	r := &report.Plan{Objects: []report.Object{{
		APIVersion: "v1", Kind: "ConfigMap", Name: "same",
		Before: printertest.Body(t, "a: 1"), After: printertest.Body(t, "a: 1"),
	}}}
	var out bytes.Buffer
	require.NoError(t, printBlocks(r, printertest.Options(&out)))
	require.Empty(t, out.String(), "equal objects print nothing")

	require.NoError(t, Report(r, printertest.Options(&out)))
	printertest.Golden(t, "report-nothing", out.Bytes()) // an empty table, as in kapp
}

func TestReportWithoutTable(t *testing.T) {
	var out bytes.Buffer
	o := printertest.Options(&out)
	o.Summary = false
	require.NoError(t, Report(printertest.SampleReport(t), o))
	require.NotContains(t, out.String(), "Wait to:")
	require.Contains(t, out.String(), "left over: configmap/gone (v1) namespace: shop", "notes are printed either way")
}

func TestSummaryAlone(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, Summary(printertest.SampleReport(t), printertest.Options(&out)))
	require.True(t, strings.HasPrefix(out.String(), "Changes\n"))
	require.NotContains(t, out.String(), "@@")
	require.Contains(t, out.String(), "left over:")
}

func TestReportReturnsWriteError(t *testing.T) {
	broken := errors.New("broken pipe")
	o := printertest.Options(nil)
	o.Out = printertest.BrokenWriter{Err: broken}
	require.ErrorIs(t, Report(printertest.SampleReport(t), o), broken, "the error is returned, so that the command can ignore EPIPE")
	o.Out = nil
	require.NoError(t, Report(printertest.SampleReport(t), o), "without a writer the output is discarded")
}

func TestZeroOptions(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, Report(&report.Plan{Objects: []report.Object{printertest.SimpleService(t)}}, printers.Options{Out: &out}))
	require.Equal(t, "@@ update service/simple-app (v1) namespace: default @@\n"+
		"  ...\n-     targetPort: 80\n+     targetPort: 81\n", out.String())
}

// printBlocks prints the blocks of a plan, without the table and the notes.
func printBlocks(r *report.Plan, o printers.Options) error {
	p := newPrinter(o)
	if err := p.changes(printertest.Restored(r)); err != nil {
		return err
	}
	return p.Flush()
}

// Each printer has its own colours, regardless of the library's global switch and the
// environment.
func TestColorIgnoresGlobalState(t *testing.T) {
	t.Setenv("NO_COLOR", "1")
	before := color.NoColor
	r := &report.Plan{Objects: []report.Object{printertest.SimpleService(t)}}
	var plain, colored bytes.Buffer
	on, off := printertest.Options(&colored), printertest.Options(&plain)
	on.Color = true
	require.NoError(t, Report(r, on))
	require.NoError(t, Report(r, off))
	require.NoError(t, Report(r, on))
	require.NotContains(t, plain.String(), "\x1b")
	require.Contains(t, colored.String(), "\x1b[31m  8     -     targetPort: 8\x1b[0m\x1b[31;7m0")
	require.Contains(t, colored.String(), "\x1b[32m      8 +     targetPort: 8\x1b[0m\x1b[32;7m1")
	require.Equal(t, before, color.NoColor)
}
