package nelm

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func withAnnotation(key, value string) object.Object {
	metadata := map[string]any{"name": "waiter", "annotations": map[string]any{key: value}}
	return object.Object{Body: map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata}}
}

func TestDependencyOnAnOutsideObject(t *testing.T) {
	const whole = "state=ready,kind=Secret,version=v1,name=licence"
	for _, c := range []struct {
		value             string
		isInRelease, want bool
	}{
		{whole, false, true},
		{whole, true, false},
		{whole + ",external=true", true, true},
		{whole + ",external=false", false, false},
		{"state=ready,kind=Secret,name=licence", false, false},
	} {
		rules, err := Read(withAnnotation("werf.io/deploy-dependency-a", c.value))
		require.NoError(t, err)
		rules = rules.WithOutside(func(Dependency) bool { return c.isInRelease })
		assert.Equal(t, c.want, len(rules.External) == 1 && rules.External[0].Ready, c.value)
		assert.Equal(t, !c.want, len(rules.DeployAfter) == 1, c.value)
		assert.Equal(t, !c.want, rules.Weightless, c.value)
	}
	_, err := Read(withAnnotation("werf.io/deploy-dependency-a", "state=ready,name=licence,external=true"))
	assert.ErrorContains(t, err, "needs kind, version and name")
}

func TestNotesNameTheDifferencesFromDeckhouse(t *testing.T) {
	for _, c := range [][3]string{
		{"a.external-dependency.werf.io/resource", "secret/licence", "Deckhouse ignores it"},
		{"a.dependency.werf.io", "v1:Secret:licence", "Deckhouse ignores it"},
		{"werf.io/deploy-on", "pre-uninstall", "Deckhouse refuses"},
		{"werf.io/triggers-release", "false", "only acts in Deckhouse"},
		{"werf.io/delete-on", "post-upgrade", "only acts in Deckhouse"},
	} {
		notes := Notes(withAnnotation(c[0], c[1]))
		require.Len(t, notes, 1, c[0])
		assert.Contains(t, notes[0].Text, c[2])
		assert.False(t, notes[0].Fault, c[0])
	}
}
