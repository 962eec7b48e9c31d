package prune

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestStillDesired(t *testing.T) {
	f := StillDesired{UIDs: map[types.UID]object.Ref{"1": {Group: "networking.k8s.io", Kind: "Ingress", Namespace: "x", Name: "a"}, "": {Kind: "A"}}}
	got := f.Keep(Candidate{UID: "1", Ref: object.Ref{Group: "extensions", Kind: "Ingress", Namespace: "x", Name: "a"}})
	require.NotNil(t, got)
	assert.True(t, got.Forget)
	assert.Equal(t, "it is the same object as Ingress.networking.k8s.io x/a, which the files still contain", got.Reason)
	assert.Nil(t, f.Keep(Candidate{UID: "2"}))
	assert.Nil(t, f.Keep(Candidate{}), "an object without a uid matches nothing")
}
