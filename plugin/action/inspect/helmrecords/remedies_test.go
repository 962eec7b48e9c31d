package helmrecords

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestOnlyARevisionThatHasWorkedIsAWayBack(t *testing.T) {
	objects := []object.Object{{Body: map[string]any{"kind": "Service"}}}
	deployed := storage.Release{Status: "deployed", Objects: objects}
	for name, c := range map[string]struct {
		newest, good storage.Release
		isSure       bool
	}{
		"a failed upgrade":   {storage.Release{Status: "failed", Description: `Upgrade "web" failed`}, deployed, true},
		"a killed upgrade":   {storage.Release{Status: "pending-upgrade"}, deployed, true},
		"after a rollback":   {storage.Release{Status: "failed"}, storage.Release{Status: "deployed", Description: "Rollback to 1"}, true},
		"a killed rollback":  {storage.Release{Status: "pending-rollback"}, deployed, false},
		"a failed rollback":  {storage.Release{Status: "failed", Description: `Rollback "web" failed`}, deployed, false},
		"a rollback to it":   {storage.Release{Status: "pending-rollback", Objects: objects}, deployed, true},
		"a killed uninstall": {storage.Release{Status: "uninstalling"}, storage.Release{Status: "superseded"}, false},
		"a failed reinstall": {storage.Release{Status: "failed"}, storage.Release{Status: "superseded", Description: "superseded by new release"}, false},
	} {
		assert.Equal(t, c.isSure, findRollbackRisk([]storage.Release{c.newest, c.good}) == "", name)
	}
}
