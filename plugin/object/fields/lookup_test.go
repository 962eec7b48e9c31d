package fields

import (
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// An element without a protocol is the one for TCP, unless another element names TCP.
func TestLookupPrefersTheElementWithAllKeys(t *testing.T) {
	udp := fieldpath.MakePathOrDie("spec", "ports", fieldpath.KeyByFields("containerPort", 80, "protocol", "UDP"), "name")
	tcp := fieldpath.MakePathOrDie("spec", "ports", fieldpath.KeyByFields("containerPort", 80, "protocol", "TCP"), "name")
	tests := map[string]struct {
		ports    string
		tcp, udp any
	}{
		"one element without a protocol":   {"[{containerPort: 80, name: a}]", "a", nil},
		"element without a protocol first": {"[{containerPort: 80, name: a}, {containerPort: 80, protocol: UDP, name: b}]", "a", "b"},
		"element without a protocol last":  {"[{containerPort: 80, protocol: UDP, name: b}, {containerPort: 80, name: a}]", "a", "b"},
		"both with a protocol":             {"[{containerPort: 80, protocol: UDP, name: b}, {containerPort: 80, protocol: TCP, name: a}]", "a", "b"},
		"exact one is last":                {"[{containerPort: 80, name: a}, {containerPort: 80, protocol: TCP, name: b}]", "b", nil},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			body := fixture.Thing(t, "spec: {ports: "+tt.ports+"}")
			require.Equal(t, tt.tcp, Lookup(body, tcp).V)
			require.Equal(t, tt.udp, Lookup(body, udp).V)
			if tt.udp != nil {
				require.Equal(t, tt.tcp, Lookup(Remove(body, udp), tcp).V, "removing one element keeps the other")
			}
		})
	}
}
