package text

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

const located = `metadata:
  annotations:
    a: "1"
    a.b: "2"
    a.b.c/d: "3"
    a[0]: "4"
  finalizers:
  - one
  - 'two, "quoted"]'
  labels: {}
spec:
  ports:
  - containerPort: 80
    name: web
  - containerPort: 80
    protocol: UDP
  script: |
    first

    ports:
      - last
  zones:
  - - a
    - b
`

func parsePath(body map[string]any, path string) fieldpath.Path {
	return printertest.Restored(&report.Plan{Objects: []report.Object{{Before: body, Differences: []plan.Difference{{Path: path}}}}}).Objects[0].Differences[0].At
}

func TestLocate(t *testing.T) {
	tests := map[string]span{
		"":                                   {0, 23},
		".metadata":                          {0, 10},
		".metadata.annotations":              {1, 6},
		".metadata.annotations.a":            {2, 3},
		".metadata.annotations.a.b":          {3, 4},
		".metadata.annotations.a.b.c/d":      {4, 5},
		".metadata.annotations.a[0]":         {5, 6},
		`.metadata.finalizers[="one"]`:       {7, 8},
		`.metadata.finalizers[0]`:            {7, 8},
		".metadata.labels":                   {9, 10},
		`.spec.ports[containerPort=80]`:      {12, 14},
		`.spec.ports[containerPort=80].name`: {13, 14},
		`.spec.ports[1].protocol`:            {15, 16},
		".spec.script":                       {16, 21},
		".spec.zones[0][1]":                  {23, 23},
		`.spec.ports[name="web"]`:            {12, 14},
		`.spec.ports[protocol="UDP"]`:        {14, 16},
		`.spec.ports[name="web",protocol="TCP"].containerPort`: {12, 13},
		`.spec.ports[containerPort=80,protocol="UDP"]`:         {14, 16},
		`.metadata.finalizers[="two, \"quoted\"]"]`:            {8, 9},
	}
	lines := strings.Split(strings.TrimSuffix(located, "\n"), "\n")
	tests[".spec.zones[0][1]"] = span{len(lines) - 1, len(lines)}
	tests[""] = span{0, len(lines)}
	l := &locator{body: printers.Encoded{Value: printertest.Body(t, located), Text: located, Lines: lines}}
	for path, want := range tests {
		t.Run(path, func(t *testing.T) {
			got, ok := l.find(parsePath(l.body.Value, path))
			require.True(t, ok)
			require.Equal(t, want, got, strings.Join(lines[got.from:min(got.to, len(lines))], "\n"))
		})
	}
}

func TestLocateFindsNothing(t *testing.T) {
	l := &locator{body: printers.Encoded{Value: printertest.Body(t, located), Text: located, Lines: strings.Split(located, "\n")}}
	for _, path := range []string{
		".status", ".metadata.annotations.b", ".metadata.annotations.a.x", ".spec.ports.name", ".spec.ports[7]",
		`.spec.ports[containerPort=81]`, ".spec.script[0]", ".spec.script.first", ".metadata[0]", "garbage",
		".spec.ports[", ".spec.ports[]", ".spec.ports[name", `.spec.ports[name="web`, `.spec.ports[name="web"`,
		`.spec.ports[name="web";x=1]`, ".spec.ports[name=web", ".spec.ports[99999999999999999999]",
		`.metadata.finalizers[="none"]`,
	} {
		_, ok := l.find(parsePath(l.body.Value, path))
		require.False(t, ok, path)
	}
}

func TestLocateInInvalidYAML(t *testing.T) {
	for _, text := range []string{"", "{", "a: b: c", "\x1b"} {
		_, ok := (&locator{body: printers.Encoded{Value: map[string]any{"a": 1}, Text: text}}).find(fieldpath.MakePathOrDie("a"))
		require.False(t, ok, text)
	}
}

func TestPathsAreFoundInJSON(t *testing.T) {
	const text = "{\n  \"a\": 1,\n  \"n\": 2\n}"
	body := printers.Encoded{Value: map[string]any{"a": 1, "n": 2}, Text: text, Lines: strings.Split(text, "\n")}
	at, ok := (&locator{body: body}).find(fieldpath.MakePathOrDie("n"))
	require.True(t, ok)
	require.Equal(t, span{2, 4}, at)
}
