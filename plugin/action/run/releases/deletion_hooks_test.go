package releases

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

func TestDeletedObjectIsPartOfRelease(t *testing.T) {
	space, claim := object.Ref{Kind: "Namespace", Name: "shop"}, object.Ref{Kind: "PersistentVolumeClaim", Namespace: "shop", Name: "data"}
	web, other, unknown := object.Ref{Kind: "Service", Namespace: "shop", Name: "web"}, object.Ref{Kind: "Service", Namespace: "shop", Name: "other"}, object.Ref{Kind: "Service", Namespace: "shop", Name: "old"}
	release := builder.Release{Name: "web", Objects: []object.Ref{web, claim}}
	volumes := builder.Release{Name: "volumes", Objects: []object.Ref{claim}}
	all := []builder.Release{release, volumes, {Name: "other", Objects: []object.Ref{other}}}

	assert.True(t, belongsToRelease(web, release, all))
	assert.True(t, belongsToRelease(unknown, release, all), "an object of an older chart version")
	assert.False(t, belongsToRelease(other, release, all))
	assert.False(t, belongsToRelease(space, release, all), "a Namespace from createNamespace")
	assert.False(t, belongsToRelease(claim, release, all), "an object left by destroy without --prune-protected")
	assert.True(t, belongsToRelease(claim, volumes, all), "the only object of the release")
}
