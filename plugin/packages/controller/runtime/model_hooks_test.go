//go:build unix

package runtime

import (
	"fmt"
	"os"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// checkConfig has three bindings in their own queues. Each watches the ConfigMap with its name.
const checkConfig = `kubernetes:
- {name: first, queue: first, kind: ConfigMap, nameSelector: {matchNames: [first]}}
- {name: second, queue: second, kind: ConfigMap, nameSelector: {matchNames: [second]}}
- {name: optional, queue: optional, kind: ConfigMap, nameSelector: {matchNames: [optional]}, allowFailure: true}`

// checkScript fails for the events of a binding while a file with its name exists. Synchronizations succeed.
func (m *model) checkScript() string {
	return `grep -q '"type":"Event"' $BINDING_CONTEXT_PATH || exit 0
name=$(grep -o '"binding":"[a-z]*"' $BINDING_CONTEXT_PATH | head -n 1 | cut -d '"' -f 4)
[ ! -e ` + m.journal + `.$name ]`
}

// changeCheckedObject causes an event that fails or succeeds, and returns the name of that step.
func (m *model) changeCheckedObject() string {
	name := []string{"first", "second", "optional"}[m.random.IntN(3)]
	step := name + " works"
	if m.random.IntN(2) == 0 {
		step = name + " fails"
		require.NoError(m.t, os.WriteFile(m.journal+"."+name, nil, 0o600))
	} else {
		require.NoError(m.t, os.RemoveAll(m.journal+"."+name))
	}
	m.edits++
	m.create(fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: %s}, data: {edit: "%d"}}`, name, m.edits))
	return step
}

// checkReadiness compares the status with the queues, which know nothing about the states of hooks. It
// adds an event and an apply, since their success must not hide an earlier failure.
func (m *model) checkReadiness() {
	m.t.Log(m.changeCheckedObject())
	m.peers++
	m.setPeers(m.peers)
	m.settle()
	m.waitFor("the application is ready, or has a failed hook", func() bool {
		hasFailed := m.hasFailedEvent("first") || m.hasFailedEvent("second")
		m.store.Set(m.shop.InstanceName(), status.True(status.Scaled)) // the package has no workloads
		isReady := m.judge(m.shop) == api.StateReady
		require.False(m.t, hasFailed && isReady, "the application is ready although a hook has failed")
		return hasFailed || isReady
	})
}

// hasFailedEvent reports whether an event of a binding has failed, and will fail again.
func (m *model) hasFailedEvent(name string) bool {
	if _, err := os.Stat(m.journal + "." + name); err != nil {
		return false
	}
	tasks := m.Queues(m.shop.InstanceName()).Queues[m.shop.InstanceName()+"/"+name].Tasks
	return len(tasks) > 0 && tasks[0].Error != "" && tasks[0].Running == nil
}
