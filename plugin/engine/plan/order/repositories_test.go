package order

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

func TestApplicationWaitsForEachRepositoryThatItMayUse(t *testing.T) {
	newObject := func(kind schema.GroupKind, name, repository string) *Object {
		body := map[string]any{"spec": map[string]any{"packageRepositoryName": repository}}
		return &Object{Ref: object.Ref{Group: kind.Group, Kind: kind.Kind, Name: name}, Body: body}
	}
	for repository, wantHard := range map[string]map[string]bool{
		"main":  {"main": true},
		"other": {},
		"":      {"main": false, "deckhouse": true},
	} {
		objects := []*Object{
			newObject(kinds.Application, "shop", repository),
			newObject(kinds.PackageRepository, "main", ""),
			newObject(kinds.PackageRepository, "deckhouse", ""),
		}
		g, err := New(objects, nil)
		require.NoError(t, err)
		isHard := map[string]bool{}
		for _, e := range g.Nodes[0].After {
			isHard[objects[e.On].Ref.Name] = e.Hard
		}
		assert.Equal(t, wantHard, isHard, repository)
	}
}
