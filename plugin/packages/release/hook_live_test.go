package release

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// The hook doesn't run during an upgrade, so only the revision shows that the release has it.
func TestAnObjectThatBecomesAHookStays(t *testing.T) {
	w := newTestbed(t)
	w.upgrade(configMap("changes", "") + configMap("stays", "") + configMap("leaves", ""))
	w.upgrade(configMap("changes", "helm.sh/hook: post-install") + configMap("stays", ""))
	assert.NotNil(t, w.get("v1", "ConfigMap", "changes"))
	assert.Nil(t, w.get("v1", "ConfigMap", "leaves"))

	w.upgrade(configMap("changes", "") + configMap("stays", ""))
	assert.NotNil(t, w.get("v1", "ConfigMap", "changes"))
}
