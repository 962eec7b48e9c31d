package text

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

// longJSON returns a minified value of 300,000 characters on one line.
func longJSON(tail string) string {
	var b strings.Builder
	for i := range 11000 {
		fmt.Fprintf(&b, `{"k%05d":"%s"},`, i, strings.Repeat("v", 15))
	}
	return b.String()[:299000] + strings.Repeat(tail, 1000)
}

func configMap(data map[string]any) map[string]any {
	return map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "long-line"}, "data": data,
	}
}

// printedUpdate returns the printed diff of an update.
func printedUpdate(t *testing.T, before, after map[string]any, change func(*printers.Options)) string {
	t.Helper()
	var out bytes.Buffer
	o := printertest.Options(&out)
	if change != nil {
		change(&o)
	}
	require.NoError(t, printBlocks(&report.Plan{Objects: []report.Object{{
		APIVersion: "v1", Kind: "ConfigMap", Name: "long-line", Op: plan.OpUpdate, Before: before, After: after,
	}}}, o))
	return out.String()
}

func TestOneLongLine(t *testing.T) {
	got := printedUpdate(t, configMap(map[string]any{"json": longJSON("z")}), configMap(map[string]any{"json": longJSON("x")}), nil)
	printertest.Golden(t, "long-line", []byte(got))
	for _, line := range strings.Split(got, "\n") {
		require.Less(t, utf8.RuneCountInString(line), 320)
	}
}

func TestLongLineOneCharacterChanged(t *testing.T) {
	before := longJSON("z")
	after := before[:200000] + "é" + before[200001:]
	got := printedUpdate(t, configMap(map[string]any{"json": before}), configMap(map[string]any{"json": after}), nil)
	require.Contains(t, got, "differs at 2000", "shows the position")
	require.Contains(t, got, "é", "shows the change itself")
	require.Less(t, len(got), 1500)
}

func TestLongLineCreated(t *testing.T) {
	got := printedUpdate(t, nil, configMap(map[string]any{"json": longJSON("z")}), nil)
	require.Less(t, len(got), 600)
	require.Contains(t, got, "… (3000")
}
