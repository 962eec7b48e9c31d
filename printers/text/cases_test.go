package text

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/formats"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// caseBody reads a file from testdata/cases.
func caseBody(t *testing.T, file string) map[string]any {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "cases", file))
	require.NoError(t, err)
	return printertest.Body(t, string(data))
}

// maskedUpdate returns the report of an update, which is masked as in a plan.
func maskedUpdate(before, after map[string]any, differences ...plan.Difference) *report.Plan {
	o := report.Object{
		APIVersion: "v1", Kind: "Secret", Namespace: "default", Name: "keys", Op: plan.OpUpdate, Differences: differences,
	}
	switch {
	case before == nil:
		o.Op = plan.OpCreate
	case after == nil:
		o.Op = plan.OpDelete
	}
	o.Before, o.After = mask.New(nil).Pair(before, after)
	return &report.Plan{APIVersion: plan.APIVersion, Kind: report.Kind, Objects: []report.Object{o}}
}

// The output shows for each key whether it is added, changed, removed or unchanged. It
// never contains a value.
func TestSecretValuesAreNotShown(t *testing.T) {
	before, after := caseBody(t, "S01-1.yaml"), caseBody(t, "S01-2.yaml")
	for name, r := range map[string]*report.Plan{
		"update": maskedUpdate(before, after), "create": maskedUpdate(nil, after), "delete": maskedUpdate(before, nil),
	} {
		var out bytes.Buffer
		require.NoError(t, Report(r, printertest.Options(&out)))
		printertest.Golden(t, "case-secret-"+name, out.Bytes())
		for _, format := range []string{"json", "yaml", "kyaml", "jsonpath={.objects}", "go-template={{.}}"} {
			require.NoError(t, formats.Write(&out, format, r))
		}
		for _, value := range []string{
			"c3dvcmQ", "swordfish", "first-pass", "Zmlyc3QtcGFzcw", "second-pass", "c2Vjb25kLXBhc3M", "steady-value", "brand-new",
		} {
			require.NotContains(t, out.String(), value, name)
		}
	}
}

// Escape sequences only appear if colours are enabled, and never in machine formats.
func TestColorsAppearOnlyIfEnabled(t *testing.T) {
	r := maskedUpdate(caseBody(t, "T01-1.yaml"), caseBody(t, "T01-2.yaml"))
	for _, color := range []bool{false, true} {
		var out bytes.Buffer
		o := printertest.Options(&out)
		o.Color = color
		require.NoError(t, Report(r, o))
		require.Equal(t, color, strings.Contains(out.String(), "\x1b"))
	}
}

// Binary values are printed as base64.
func TestBinaryDataIsPrintedAsBase64(t *testing.T) {
	single := caseBody(t, "Y17.yaml")
	require.Empty(t, drawnUpdate(t, single, single))

	changed := caseBody(t, "Y17.yaml")
	changed["binaryData"] = map[string]any{"blob": "//4AAQ=="}
	got := drawnUpdate(t, single, changed)
	require.Contains(t, got, "-   blob: //4AAQIDBAUG")
	require.Contains(t, got, "+   blob: //4AAQ==")
}

func drawnUpdate(t *testing.T, before, after map[string]any) string {
	t.Helper()
	got := printedUpdate(t, before, after, func(o *printers.Options) { o.LineNumbers, o.Context = false, 0 })
	return strings.TrimPrefix(got, "@@ update configmap/long-line (v1) cluster @@\n  # no line of the object changes\n")
}

func TestInvalidUTF8IsSummarised(t *testing.T) {
	side := func(s string) map[string]any { return configMap(map[string]any{"blob": s, "list": []any{s, "text"}}) }
	got := drawnUpdate(t, side("\xff\xfe\x00\x01"), side("\xff\xfe\x00\x02"))
	fixture.RequireHarmless(t, got)
	require.Equal(t, 4, strings.Count(got, "<4 bytes of binary data, sha256 "), "different values have different summaries")
	require.Empty(t, drawnUpdate(t, side("\xff"), side("\xff")))

	withKey := drawnUpdate(t, configMap(map[string]any{"a": "1"}), configMap(map[string]any{"a\xff": "1"}))
	fixture.RequireHarmless(t, withKey)
	require.Contains(t, withKey, "<2 bytes of binary data, sha256 ")
}

// summariseBytes must not change the Report, which other printers also use.
func TestSummarisingLeavesReportUnchanged(t *testing.T) {
	in := map[string]any{"a": []any{"\xff"}, "m": map[string]any{"\xfe": int64(1)}}
	before := fmt.Sprint(in)
	_, err := printers.EncodeBody(in, printers.YamlText)
	require.NoError(t, err)
	require.Equal(t, before, fmt.Sprint(in))
}

// If an item is inserted at the beginning, only its two lines are changes.
func TestInsertedListItemIsOnlyChange(t *testing.T) {
	service := func(ports string) map[string]any { return printertest.Body(t, "spec:\n  ports:\n"+ports) }
	one, two := "  - {name: one, port: 80}\n", "  - {name: two, port: 81}\n"
	require.Contains(t, drawnUpdate(t, service(one+two), service("  - {name: zero, port: 79}\n"+one+two)),
		"  ...\n+   - name: zero\n+     port: 79\n")
}

// The order of keys in a file isn't a difference.
func TestKeyOrderIsIgnored(t *testing.T) {
	require.Empty(t, drawnUpdate(t, printertest.Body(t, "{a: 1, b: {c: 2, d: 3}}"), printertest.Body(t, "{b: {d: 3, c: 2}, a: 1}")))
}
