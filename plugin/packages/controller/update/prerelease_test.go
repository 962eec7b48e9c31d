package update

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

func TestAutomaticUpdatesNeverPickAPreRelease(t *testing.T) {
	all := versions("v1.0.0 v1.0.1-rc.1 v1.0.1-rc.2 v1.1.0-rc.1 v1.2.0")
	for _, mode := range []string{api.UpdateAutoPatch, api.UpdateAuto} {
		assert.Empty(t, all.Path("v1.0.0", mode), "not even as a step to v1.2.0")
		assert.Empty(t, all.Path("v1.0.1-rc.1", mode))
	}
	all["v1.0.1"] = Version{Name: "v1.0.1", Installable: true, Upgrade: api.VersionCompatibilityRule{From: ">= 1.0"}}
	assert.Equal(t, []string{"v1.0.1"}, all.Path("v1.0.1-rc.1", api.UpdateAutoPatch))
}
