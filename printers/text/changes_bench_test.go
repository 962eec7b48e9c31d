package text

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

// largeUpdate returns an object with 20,000 lines and some drift. every sets how many
// lines have changed.
func largeUpdate(every int) report.Object {
	side := func(changed bool) map[string]any {
		data := map[string]any{}
		for i := range 20000 {
			value := fmt.Sprint("value ", i%97)
			if changed && i%every == 0 {
				value += " changed"
			}
			data[fmt.Sprintf("key%05d", i)] = value
		}
		return map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "data": data}
	}
	o := report.Object{APIVersion: "v1", Kind: "ConfigMap", Name: "large", Op: plan.OpUpdate, Before: side(false), After: side(true)}
	for i := 0; i < 20000; i += 1000 {
		o.Differences = append(o.Differences, plan.Difference{
			Path: fmt.Sprintf(".data.key%05d", i), Verdict: plan.VerdictDrift, HasLive: true, HasDesired: true,
			Authors: []compare.Author{printertest.Author("kubectl-edit")},
		})
	}
	return o
}

// BenchmarkChanges measures the text diff of 20,000 lines. The limits are 0.3 s and 100
// MiB.
func BenchmarkChanges(b *testing.B) {
	for name, every := range map[string]int{"20000 changed lines": 1, "2000 changed of 20000 lines": 10} {
		r := &report.Plan{Objects: []report.Object{largeUpdate(every)}}
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if err := printBlocks(r, printers.DefaultOptions(io.Discard)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func TestLargeUpdateIsAnnotated(t *testing.T) {
	var out bytes.Buffer
	require.NoError(t, printBlocks(&report.Plan{Objects: []report.Object{largeUpdate(10)}}, printertest.Options(&out)))
	require.Equal(t, 20, strings.Count(out.String(), "# drift: changed by kubectl-edit"))
	require.Equal(t, 2000, strings.Count(out.String(), " changed\n"))
	require.NotContains(t, out.String(), "\n  #", "every comment found its line")
}
