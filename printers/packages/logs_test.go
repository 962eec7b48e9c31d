package packages

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func TestPackageLogs(t *testing.T) {
	lines := []report.LogLine{
		{Time: "2026-01-02T03:04:05Z", Source: "controller", Level: "INFO", Message: "release", Fields: []report.LogField{
			{Key: "revision", Value: "2"}, {Key: "why", Value: "what is rendered has changed"}, {Key: "none", Value: ""},
		}},
		{Time: "2026-01-02T03:04:06Z", Source: "controller", Level: "ERROR", Message: "task failed", Fields: []report.LogField{
			{Key: "task", Value: "Run"}, {Key: "error", Value: "hook failed:\n  exit status 1\x1b[31m"}, {Key: "retry", Value: "15s"},
		}},
		{Time: "2026-01-02T03:04:07Z", Source: "hooks/a.sh", Level: "INFO", Message: "no such \x1b[2Jfile", Fields: []report.LogField{{Key: "stream", Value: "stderr"}}},
		{Time: "2026-01-02T03:04:08Z", Source: "controller", Level: "WARN", Message: "the package is odd"},
		{Source: "d8a-shop-server-0/server", Message: "listening"},
	}
	printertest.GoldenPlainAndColored(t, "package-logs", func(o printers.Options) error { return Logs(lines, o) })
}

func TestTimelinePrintsStepsAsSentences(t *testing.T) {
	line := func(message string, pairs ...string) report.LogLine {
		l := report.LogLine{Level: "INFO", Source: controllerSource, Message: message}
		for i := 0; i < len(pairs); i += 2 {
			l.Fields = append(l.Fields, report.LogField{Key: pairs[i], Value: pairs[i+1]})
		}
		return l
	}
	var out bytes.Buffer
	require.NoError(t, Timeline([]report.LogLine{
		line("update", "version", "dev", "because", "[DesiredStateChanged]"),
		line("reconciliation", "because", "SettingsChanged"),
		line("reconciliation", "because", "Unknown"),
		line("release", "revision", "1", "upgraded", "true", "why", "first installation"),
		line("release", "revision", "1", "upgraded", "false", "why", "the release is up to date"),
		line("retry requested", "queue", "demo.shop"),
	}, printertest.Options(&out)))
	require.Equal(t, `loading version dev
reconciling: the settings changed
reconciling: Unknown
revision 1 is applied: first installation
revision 1 is unchanged: the release is up to date
retry requested queue=demo.shop
`, out.String())
}
