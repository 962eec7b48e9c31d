package builder

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
)

const countedChart = `
-- web/Chart.yaml --
{apiVersion: v2, name: web, version: 1.0.0}
-- web/values.yaml --
{tag: "1", options: {first: a}}
-- prod.yaml --
{options: {zone: eu, region: west}, replicaCount: 2}
-- web/templates/all.yaml --
apiVersion: v1
kind: ConfigMap
metadata: {name: a, annotations: {helm.sh/hook: pre-upgrade}}
data:
  tag: {{ .Values.tag | quote }}
  place: {{ with .Values.options }}{{ .zone }}-{{ .region }}-{{ .rack }}{{ end }}
`

func TestChartIsOnlyRenderedForWhatTheCommandReports(t *testing.T) {
	const random = "  token: {{ randAlpha 8 }}\n"
	const mode = "  upgrade: '{{ .Release.IsUpgrade }}'\n"
	for name, c := range map[string]struct {
		more, set                  string
		findsUnused                bool
		renderings                 int
		unusedInFiles, unusedFlags int
	}{
		"a declared key":                  {renderings: 1},
		"an undeclared key that is used":  {set: "options.rack=b", renderings: 2},
		"a mistyped key":                  {set: "tga=2", renderings: 3, unusedFlags: 1},
		"the keys of the files":           {findsUnused: true, renderings: 4, unusedInFiles: 1},
		"a hook with a random value":      {more: random, renderings: 2},
		"the search uses that sample":     {more: random, findsUnused: true, renderings: 5, unusedInFiles: 1},
		"the other mode":                  {more: mode, renderings: 2},
		"the other mode needs no samples": {more: random + mode, renderings: 3},
	} {
		t.Run(name, func(t *testing.T) {
			dir := files(t, countedChart+c.more)
			overrides, err := override.Parse(override.Flags{Set: []string{cmp.Or(c.set, "tag=2")}}, nil)
			require.NoError(t, err)
			var log strings.Builder
			ctx := klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Verbosity(2), textlogger.Output(&log))))
			b := Builder{History: past{revision: 2, known: true}, Overrides: overrides, FindUnusedValues: c.findsUnused}
			r, err := b.Build(ctx, entry(t, dir, "{name: app, type: helm, path: web, helm: {valueFiles: [prod.yaml]}}"))
			require.NoError(t, err)
			assert.Equal(t, c.renderings, strings.Count(log.String(), "rendering a chart"))
			assert.Len(t, r.Releases[0].UnusedValues, c.unusedInFiles)
			assert.Len(t, r.UnusedOverrides, c.unusedFlags)
		})
	}
}
