package compare

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestWithoutHistoryDropsHistoryAnnotations(t *testing.T) {
	body := fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  uid: u\n  annotations: {"+KubectlLastApplied+": old, "+KappOriginal+": old, note: mine}")
	assert.Equal(t, fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, uid: u, annotations: {note: mine}}"), WithoutHistory(body))
}

// The status of an exported object isn't applied, so it never counts as removed from the files.
func TestExportedStatusNeverCountsAsApplied(t *testing.T) {
	isExported := fixture.Body(t, "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a, uid: u}\nspec: {replicas: 1}\nstatus: {replicas: 1}")
	meant := fixture.Body(t, "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: a}\nspec: {replicas: 1}\nstatus: {replicas: 1}")
	require.NotContains(t, WithoutIgnoredStatus(isExported), "status")
	require.Contains(t, isExported, "status", "the input isn't modified")
	require.Contains(t, WithoutIgnoredStatus(meant), "status")
	require.Nil(t, WithoutIgnoredStatus(nil))
}
