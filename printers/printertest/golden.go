package printertest

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// Golden compares the output with testdata/<name>.txt.
func Golden(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name+".txt")
	if *update {
		require.NoError(t, os.WriteFile(path, got, 0o644))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err, "run the tests with -update to write golden files")
	require.Equal(t, string(want), string(got))
}

// Now is the current time in all golden files.
var Now = time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

// Options returns the default options with a fixed time.
func Options(out *bytes.Buffer) printers.Options {
	o := printers.DefaultOptions(out)
	o.Now = Now
	return o
}

// GoldenPlainAndColored compares the output without and with colours with the files
// name and name-color.
func GoldenPlainAndColored(t *testing.T, name string, write func(printers.Options) error) {
	t.Helper()
	for _, color := range []bool{false, true} {
		var out bytes.Buffer
		o := Options(&out)
		o.Color = color
		require.NoError(t, write(o))
		if color {
			Golden(t, name+"-color", out.Bytes())
			require.Equal(t, readGolden(t, name), StripColor(out.String()), "colours don't change the text")
		} else {
			Golden(t, name, out.Bytes())
		}
	}
}

// GoldenOnTerminals compares the output for terminals with 80 and 120 columns with the file
// name-terminal. No line may be wider than its terminal.
func GoldenOnTerminals(t *testing.T, name string, write func(printers.Options) error) {
	t.Helper()
	var all bytes.Buffer
	for _, columns := range []int{80, 120} {
		var out bytes.Buffer
		o := Options(&out)
		o.Terminal = true
		o.Columns = columns
		o.Color = true
		require.NoError(t, write(o))
		for line := range strings.Lines(out.String()) {
			require.LessOrEqual(t, ansi.StringWidth(line), columns, line)
		}
		all.WriteString(strings.Repeat("=", columns) + "\n" + StripColor(out.String()))
	}
	Golden(t, name+"-terminal", all.Bytes())
}

func readGolden(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name+".txt"))
	require.NoError(t, err)
	return string(data)
}

// Body parses a YAML object with exact numbers.
func Body(t testing.TB, text string) map[string]any {
	t.Helper()
	out, err := yamlio.DecodeMap([]byte(text), "test.yaml", yamlio.Objects)
	require.NoError(t, err)
	return out
}

// MinutesAgo returns a time before Now.
func MinutesAgo(n int) *time.Time {
	at := Now.Add(-time.Duration(n) * time.Minute)
	return &at
}

// Author returns a manager that wrote 90 minutes before Now.
func Author(manager string) compare.Author {
	return compare.Author{Manager: manager, Operation: "Update", Time: MinutesAgo(90)}
}

// Restored completes a report whose paths are written as text.
func Restored(r *report.Plan) *report.Plan {
	r.Restore()
	return r
}
