package node

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestChangedSettingReachesThePods(t *testing.T) {
	s := newScenario(t)
	files := func(mode string) string {
		settings := fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {MODE: %s}\n", mode)
		return settings + newWorkload("Deployment", "web", runs(`[ $MODE != bad ] && touch /tmp/up && exec sleep 3600`,
			"envFrom: [configMapRef: {name: settings}]", "readinessProbe: {periodSeconds: 1, exec: {command: [cat, /tmp/up]}}"))
	}
	readMode := func() string {
		s.waitFor(`^pod/\S+\n$`, "get", "pods", "-o", "name") // until the old Pod is gone
		return s.kubectl("exec", "deployment/web", "--", "sh", "-c", "printf %s $MODE")
	}
	s.apply(0, files("first"), "--restart-stale")
	s.apply(0, files("second"), "--restart-stale")
	assert.Equal(t, "second", readMode())

	s.apply(1, files("bad"), "--restart-stale", "--atomic", "--fail-fast")
	assert.Equal(t, "second", readMode())
	assert.NotContains(t, s.tazuna(0, "status", s.namespace, "-o", "json"), "stale-config")

	s.apply(0, files("third"))
	assert.Equal(t, "third", readMode())

	s.apply(0, files("fourth"), "--restart-stale=false")
	assert.Equal(t, "third", readMode())
	assert.Contains(t, s.tazuna(0, "status", s.namespace, "-o", "json"), "stale-config")
}
