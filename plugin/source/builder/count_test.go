package builder

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func TestTooManyObjectsAreRefused(t *testing.T) {
	_, err := yamlio.Load(strings.NewReader(strings.Repeat("---\nkind: A\n", object.MaxCount+1)), "all.yaml")
	require.ErrorContains(t, err, "the limit is 50000")

	half := Result{}
	half.Objects = make([]object.Object, object.MaxCount/2+1)
	_, err = Finish(t.Context(), []Result{half, half}, nil, "")
	require.ErrorContains(t, err, "the limit is 50000")
}
