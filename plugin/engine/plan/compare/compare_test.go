package compare

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// paths returns the paths of the findings.
func paths(c Result) []string {
	var out []string
	for _, f := range c.Findings {
		out = append(out, f.Path.String())
	}
	return out
}

func TestCompare(t *testing.T) {
	tests := map[string]struct {
		d, a, l string
		want    []string
		suspect bool
	}{
		"equal":                             {d: "spec: {replicas: 1}", a: "spec: {replicas: 1}", l: "spec: {replicas: 1}"},
		"drift":                             {d: "spec: {replicas: 1}", a: "spec: {replicas: 1}", l: "spec: {replicas: 3}", want: []string{".spec.replicas"}},
		"change":                            {d: "spec: {replicas: 2}", a: "spec: {replicas: 1}", l: "spec: {replicas: 1}", want: []string{".spec.replicas"}},
		"live object already has the value": {d: "spec: {replicas: 2}", a: "spec: {replicas: 1}", l: "spec: {replicas: 2}"},
		"deleted live field is drift":       {d: "spec: {replicas: 1}", a: "spec: {replicas: 1}", l: "spec: {paused: true}", want: []string{".spec.replicas"}},
		"defaults are foreign":              {d: "spec: {replicas: 1}", a: "spec: {replicas: 1}", l: "spec: {replicas: 1, paused: false}"},
		"foreign annotation":                {d: "metadata: {name: x}", a: "metadata: {name: x}", l: "metadata: {name: x, annotations: {theirs: '1'}}"},
		"field removed from the files":      {d: "spec: {}", a: "spec: {replicas: 1}", l: "spec: {replicas: 1}", want: []string{".spec.replicas"}},
		"field removed from the files and the cluster": {d: "spec: {}", a: "spec: {replicas: 1}", l: "spec: {}"},
		"only applied keys of a map are removed":       {d: "{}", a: "data: {a: '1'}", l: "data: {a: '1', theirs: '2'}", want: []string{".data.a"}},
		"desired empty, live absent":                   {d: "spec: {ports: [], selector: {}}", a: "", l: "spec: {}"},
		"closed list that was opened":                  {d: "spec: {ingress: []}", a: "spec: {ingress: []}", l: "spec: {ingress: [{}]}", want: []string{".spec.ingress[0]"}},
		"additional live element":                      {d: "spec: {args: [a]}", a: "spec: {args: [a]}", l: "spec: {args: [a, b]}", want: []string{".spec.args[1]"}},
		"default inside an atomic list":                {d: "spec: {ingress: [{from: a}]}", a: "spec: {ingress: [{from: a}]}", l: "spec: {ingress: [{from: a, protocol: TCP}]}", suspect: true},
		"addition to an atomic map":                    {d: "spec: {selector: {a: b}}", a: "spec: {selector: {a: b}}", l: "spec: {selector: {a: b, c: d}}", suspect: true},
		"keys, not positions":                          {d: "spec: {ports: [{port: 2}, {port: 1}]}", a: "spec: {ports: [{port: 2}, {port: 1}]}", l: "spec: {ports: [{port: 1, protocol: TCP}, {port: 2, protocol: TCP}]}", suspect: true},
		"one port, two protocols":                      {d: "spec: {ports: [{port: 1, protocol: UDP}]}", a: "spec: {ports: [{port: 1}, {port: 1, protocol: UDP}]}", l: "spec: {ports: [{port: 1, protocol: TCP}, {port: 1, protocol: UDP}]}", want: []string{`.spec.ports[port=1,protocol="TCP"]`}},
		"foreign item of a keyed list":                 {d: "spec: {ports: [{port: 1}]}", a: "spec: {ports: [{port: 1}]}", l: "spec: {ports: [{port: 1, protocol: TCP}, {port: 9, protocol: TCP}]}"},
		"set without order":                            {d: "spec: {finalizers: [a, b]}", a: "spec: {finalizers: [a, b]}", l: "spec: {finalizers: [b, a, theirs]}"},
		"key with its default":                         {d: "spec: {ports: [{port: 1}]}", a: "spec: {ports: [{port: 1, protocol: TCP}]}", l: "spec: {ports: [{port: 1, protocol: TCP}]}"},
		"set element removed from the files":           {d: "spec: {finalizers: [a]}", a: "spec: {finalizers: [a, b]}", l: "spec: {finalizers: [a, b]}", want: []string{`.spec.finalizers[="b"]`}},
		"quantity by value":                            {d: "spec: {limit: 1000m}", a: "spec: {limit: 1000m}", l: "spec: {limit: '1'}"},
		"quantity that differs":                        {d: "spec: {limit: 1000m}", a: "spec: {limit: 1000m}", l: "spec: {limit: '2'}", want: []string{".spec.limit"}},
		"int-or-string by type":                        {d: "spec: {port: '8080'}", a: "spec: {port: '8080'}", l: "spec: {port: 8080}", want: []string{".spec.port"}},
		"numbers beyond 2^53":                          {d: "spec: {replicas: 9007199254740993}", a: "", l: "spec: {replicas: 9007199254740992}", want: []string{".spec.replicas"}},
		"status in the cluster only":                   {d: "spec: {replicas: 1}", a: "spec: {replicas: 1}", l: "spec: {replicas: 1}\nstatus: {ready: 1}"},
		"status in the files, applied before":          {d: "status: {key: value}", a: "status: {key: value}", l: "status: {key: other}"},
		"status in the files, new":                     {d: "status: {key: value}", a: "{}", l: "status: {ready: 1}", want: []string{".status"}},
		"status removed from the files":                {d: "{}", a: "status: {key: value}", l: "{}", want: []string{".status"}},
	}
	s := fixture.Schema(t)
	exclude := []fieldpath.Path{fieldpath.MakePathOrDie("status")}
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			got := Bodies(fixture.Thing(t, tc.d), fixture.Thing(t, tc.a), fixture.Thing(t, tc.l), s, false, exclude)
			require.Equal(t, tc.want, paths(got))
			require.Equal(t, tc.suspect, got.Suspect)
		})
	}
}

func TestARemovedEmptyMappingOfACustomResourceMayHoldDefaults(t *testing.T) {
	desired := fixture.Thing(t, "spec: {}")
	applied := fixture.Thing(t, "spec: {tls: {}}")
	live := fixture.Thing(t, "spec: {tls: {enabled: true}}")
	got := Bodies(desired, applied, live, nil, true, nil)
	require.Equal(t, []string{".spec.tls"}, paths(got))
	require.True(t, got.Findings[0].Guessed)
}

func TestCompareKeepsEmptyValuesOfCustomResources(t *testing.T) {
	s := fixture.Schema(t)
	d, l := fixture.Thing(t, "spec: {ports: []}"), fixture.Thing(t, "spec: {replicas: 1}")
	require.Equal(t, []string{".spec.ports"}, paths(Bodies(d, nil, l, s, true, nil)))
	require.Empty(t, paths(Bodies(d, nil, l, s, false, nil)))
	// Their metadata behaves like that of built-in kinds.
	d, l = fixture.Thing(t, "metadata: {name: a, labels: {}}"), fixture.Thing(t, "metadata: {name: a}")
	require.False(t, slices.ContainsFunc(Bodies(d, nil, l, nil, true, nil).Findings, func(f Finding) bool { return !f.Guessed }))
}

// Elements with their own owners are removed one by one. Elements that others have added stay.
func TestCompareDropsElementsOneByOne(t *testing.T) {
	s := fixture.Schema(t)
	a := fixture.Thing(t, "spec: {ports: [{port: 1}, {port: 2}], args: [x]}")
	l := fixture.Thing(t, "spec: {ports: [{port: 1, protocol: TCP}, {port: 9, protocol: TCP}], args: [x, y]}")
	require.Equal(t, []string{".spec.args", `.spec.ports[port=1,protocol="TCP"]`}, paths(Bodies(fixture.Thing(t, "spec: {}"), a, l, s, false, nil)))
}

// Some fields treat an empty mapping with defined fields like a missing one and others don't, so
// only the server knows. An empty mapping with arbitrary keys always equals a missing one.
func TestCompareGuessesAtEmptyMappings(t *testing.T) {
	tests := map[string]struct {
		d, a, l string
		custom  bool
		want    []string
	}{
		"wanted":                                   {d: "spec: {affinity: {}}", l: "spec: {paused: true}", want: []string{".spec.affinity"}},
		"desired, with arbitrary keys":             {d: "spec: {selector: {}}", l: "spec: {paused: true}"},
		"desired, unknown field":                   {d: "spec: {other: {}}", l: "spec: {paused: true}", want: []string{".spec.other"}},
		"desired, a list":                          {d: "spec: {args: []}", l: "spec: {paused: true}"},
		"desired and live":                         {d: "spec: {affinity: {}}", l: "spec: {affinity: {}}"},
		"desired, live has more fields":            {d: "spec: {affinity: {}}", l: "spec: {affinity: {node: a}}"},
		"with an empty map inside":                 {d: "spec: {affinity: {labels: {}}}", l: "spec: {affinity: {}}"},
		"removed from the files":                   {d: "spec: {}", a: "spec: {affinity: {}}", l: "spec: {affinity: {}}", want: []string{".spec.affinity"}},
		"removed from the files, filled by others": {d: "spec: {}", a: "spec: {affinity: {}}", l: "spec: {affinity: {node: a}}"},
		"removed from the files and the cluster":   {d: "spec: {}", a: "spec: {affinity: {}}", l: "spec: {paused: true}"},
	}
	s := fixture.Schema(t)
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			got := Bodies(fixture.Thing(t, tc.d), fixture.Thing(t, tc.a), fixture.Thing(t, tc.l), s, tc.custom, nil)
			require.Equal(t, tc.want, paths(got))
			for _, f := range got.Findings {
				require.True(t, f.Guessed)
			}
		})
	}
}

func TestCompareExactSeesBothSides(t *testing.T) {
	s := fixture.Schema(t)
	result, live := fixture.Thing(t, "spec: {replicas: 1}"), fixture.Thing(t, "spec: {replicas: 1, paused: true}")
	require.Equal(t, []string{".spec.paused"}, paths(Exact(result, live, s, false)))
}

func TestCompareWithoutSchemaUsesPositions(t *testing.T) {
	d := fixture.Thing(t, "spec: {ports: [{port: 1, name: a}, {port: 2}]}")
	l := fixture.Thing(t, "spec: {ports: [{port: 2}, {port: 1, name: a}]}")
	require.NotEmpty(t, paths(Bodies(d, d, l, nil, false, nil)))
}
