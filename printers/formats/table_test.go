package formats

import (
	"bytes"
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func TestStructuredGolden(t *testing.T) {
	r := &report.Plan{
		APIVersion: plan.APIVersion, Kind: report.Kind, Context: "kind",
		Objects: []report.Object{printertest.SimpleService(t), printertest.RefusedDeployment()},
		Summary: report.Summary{Update: 1, Refused: 1},
	}
	for _, format := range []string{"json", "yaml", "kyaml"} {
		printertest.Golden(t, "structured-"+format, []byte(strPrinted(t, format, r)))
	}
}

// The output can be parsed to the same Report, because scripts and saved plans rely on
// it.
func TestStructuredReadsBack(t *testing.T) {
	r := printertest.SampleReport(t)
	for format, decode := range map[string]func([]byte, any) error{
		"json": json.Unmarshal,
		"yaml": func(data []byte, v any) error { return yaml.Unmarshal(data, v) },
	} {
		var back report.Plan
		require.NoError(t, decode([]byte(strPrinted(t, format, r)), &back), format)
		want, err := json.Marshal(r)
		require.NoError(t, err)
		got, err := json.Marshal(back)
		require.NoError(t, err)
		require.JSONEq(t, string(want), string(got), format)
	}
}

func TestStructuredIsStable(t *testing.T) {
	for _, format := range []string{"json", "yaml", "kyaml", "name", "jsonpath={.objects[*].name}"} {
		first := strPrinted(t, format, printertest.SampleReport(t))
		for range 5 {
			require.Equal(t, first, strPrinted(t, format, printertest.SampleReport(t)))
		}
		require.NotContains(t, first, "\x1b", "machine formats never have colour")
	}
}

func TestStructuredKeepsNumbers(t *testing.T) {
	data, err := object.DecodeJSON([]byte(`{"big":9007199254740993,"huge":123456789012345678901234567890,"price":1.10}`))
	require.NoError(t, err)
	r := &report.Plan{APIVersion: plan.APIVersion, Kind: report.Kind, Objects: []report.Object{{
		APIVersion: "v1", Kind: "X", Name: "x", Op: plan.OpCreate, After: data,
	}}}
	for _, format := range []string{"json", "jsonpath={.objects[0].after}"} {
		got := strPrinted(t, format, r)
		require.Contains(t, got, "9007199254740993", format)
		require.Contains(t, got, "123456789012345678901234567890", format)
		require.Contains(t, got, "1.10", format)
	}
}

func TestStructuredReportWithoutObjects(t *testing.T) {
	got := strPrinted(t, "json", &report.Plan{APIVersion: plan.APIVersion, Kind: report.Kind})
	require.Contains(t, got, `"objects": [],`, "a list is never null")
}

func TestStructuredNames(t *testing.T) {
	require.Equal(t, strings.Join([]string{
		"service/simple-app", "configmap/simple-app", "deployment.apps/web",
		"clusterrole.rbac.authorization.k8s.io/old", "deployment.apps/scaled", "configmap/adopted", "job.batch/once",
		"job.batch/migrate", "persistentvolumeclaim/data", "configmap/broken",
	}, "\n")+"\n", strPrinted(t, "name", printertest.SampleReport(t)), "only objects with an operation")
	require.Empty(t, strPrinted(t, "name", &report.Plan{}))
}

func TestStructuredTemplates(t *testing.T) {
	r := printertest.SampleReport(t)
	dir := t.TempDir()
	file := func(name, text string) string {
		path := filepath.Join(dir, name)
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	tests := map[string]string{
		"jsonpath={.summary.create}":                       "1",
		"jsonpath={.objects[?(@.op=='delete')].name}":      "old",
		"jsonpath={.nothing}":                              "",
		"jsonpath-as-json={.context}":                      "[\n    \"kind\"\n]\n",
		"jsonpath-file=" + file("path", "{.kind}"):         "Plan",
		"go-template={{.kind}} {{len .objects}}":           "Plan 11",
		"template={{.context}}":                            "kind",
		"go-template-file=" + file("tmpl", "{{.context}}"): "kind",
		"templatefile=" + file("tmpl2", "{{.server}}"):     "https://127.0.0.1:6443",

		"jsonpath-file=" + file("marked", "\ufeff{.kind}"): "Plan",
	}
	for format, want := range tests {
		require.Equal(t, want, strPrinted(t, format, r), format)
	}
}

func TestStructuredErrors(t *testing.T) {
	tests := map[string]string{
		"xml":                           `unknown output format`,
		"wide":                          `unknown output format`,
		"jsonpath":                      "wanted jsonpath=TEMPLATE, found no template",
		"go-template=":                  "found no template",
		"jsonpath={.a":                  "-o jsonpath: unclosed action",
		"go-template={{":                "-o go-template: template: output:1",
		"jsonpath-file=/does/not/exist": "-o jsonpath-file: open /does/not/exist",
	}
	for format, want := range tests {
		var out bytes.Buffer
		err := Write(&out, format, printertest.SampleReport(t))
		require.ErrorContains(t, err, want, format)
		require.Empty(t, out.String(), "%s: an error prints nothing", format)
	}
	var out bytes.Buffer
	require.ErrorIs(t, Write(&out, "name", 1), ErrUnknown)
	require.ErrorContains(t, Write(&out, "json", math.Inf(1)), "encode float64")
	require.ErrorContains(t, Write(&out, "yaml", []int{1}), "encode []int")
}

func strPrinted(t *testing.T, format string, result any) string {
	t.Helper()
	var out bytes.Buffer
	require.NoError(t, Write(&out, format, result))
	return out.String()
}
