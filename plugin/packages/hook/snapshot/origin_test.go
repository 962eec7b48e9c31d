package snapshot

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestOriginNamesTheWorkload(t *testing.T) {
	for text, isOfWeb := range map[string]bool{
		`{"metadata":{"ownerReferences":[{"kind":"ReplicaSet","name":"web-5d9"}]}}`: true,
		`{"metadata":{"ownerReferences":[{"kind":"StatefulSet","name":"web"}]}}`:    true,
		`{"metadata":{"ownerReferences":[{"kind":"StatefulSet","name":"web-db"}]}}`: false,
		`{"metadata":{"ownerReferences":[{"kind":"Service","name":"web"}]}}`:        false,
		`{"endpoints":[{"targetRef":{"name":"web-5d9-x7k"}}]}`:                      true,
		`{"subsets":[{"addresses":[{"targetRef":{"name":"web-0"}}]}]}`:              true,
	} {
		body, err := object.DecodeJSON([]byte(text))
		require.NoError(t, err)
		assert.Equal(t, isOfWeb, slices.Contains(readOrigin(body).Workloads, "web"), text)
	}
}
