package inspect

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestOnlyNewImagesThatTheDiffShowsAreListed(t *testing.T) {
	newEntry := func(image string) state.Entry {
		pod := "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {containers: [{name: a, image: '" + image + "'}, {name: b, image: 'proxy:1'}]}}"
		return state.Entry{Body: fixture.Objects(t, pod)[0].Body}
	}
	old := newEntry("web:1")
	byRule := mask.New(nil).WithRules([]mask.Rule{{Kind: "Pod", Paths: []object.Path{{"spec", "containers"}}}})
	byValue := mask.New(nil).WithSecrets(mask.NewSecrets("Kq7vXw2LpR9s"))

	assert.Equal(t, []string{"web:2"}, listNewImages(byValue, nil, old, newEntry("web:2")))
	assert.ElementsMatch(t, []string{"web:1", "proxy:1"}, listNewImages(byValue, nil, state.Entry{}, old))
	assert.Empty(t, listNewImages(byValue, nil, old, old))
	assert.Empty(t, listNewImages(byRule, nil, old, newEntry("web:2")))
	assert.Empty(t, listNewImages(byValue, nil, old, newEntry("web:Kq7vXw2LpR9s")))
}
