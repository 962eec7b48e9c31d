//go:build unix

package runtime

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
)

// slowCounter reads a number from its snapshot. If the file $gate exists, one run takes the file, and
// waits until the test removes it.
const slowCounter = `n=$(grep -o '"filterResult":"[0-9]*"' $BINDING_CONTEXT_PATH | tr -dc '0-9\n' | sort -n | tail -n 1)
if mv "$gate" "$gate.taken" 2>/dev/null; then
  for i in $(seq 900); do [ -e "$gate.taken" ] || break; sleep 0.1; done
fi
echo '{"op":"add","path":"/internal/peers","value":'$n'}' > $VALUES_JSON_PATCH_PATH`

func TestSlowRunDoesNotOverwriteTheValuesOfALaterEvent(t *testing.T) {
	t.Parallel()
	const watch = "name: peers, apiVersion: v1, kind: ConfigMap, nameSelector: {matchNames: [peers]}, jqFilter: .data.count"
	for name, config := range map[string]string{
		"synchronization": "kubernetes: [{" + watch + "}]",
		"beforeHelm":      "beforeHelm: 1\nkubernetes: [{" + watch + ", executeHookOnSynchronization: false}]",
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			gate := filepath.Join(t.TempDir(), "gate")
			w.pack("v1.0.0", map[string]string{"hooks/peers.sh": w.shell("peers", config, "gate="+gate+"\n"+slowCounter)})
			w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: peers}, data: {count: "1"}}`)
			shop := w.desired("shop", "v1.0.0")
			w.start(shop)
			w.waitState(shop, lifecycle.Settled)

			require.NoError(t, os.WriteFile(gate, nil, 0o600))
			shop.Settings = map[string]any{"replicas": int64(2)}
			w.update(shop)
			w.waitFor("a run has read the old snapshot", func() bool {
				_, err := os.Stat(gate + ".taken")
				return err == nil
			})
			w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: peers}, data: {count: "2"}}`)
			w.waitFor("the run of the event waits or has ended", func() bool { return w.hasHandledEvent(shop) })
			require.NoError(t, os.Remove(gate+".taken"))

			w.waitFor("all runs have ended", func() bool { return w.isIdle(shop) })
			assert.Equal(t, "2", w.data("d8a-shop-config", "replicas"))
			assert.Equal(t, "2", w.data("d8a-shop-config", "peers"))
		})
	}
}

// hasHandledEvent reports whether the queue of events has ended its first run, or waits for another run.
func (w *testbed) hasHandledEvent(d Desired) bool {
	events, exists := w.Queues(d.InstanceName()).Queues[d.InstanceName()+"/main"]
	if events.Length == 0 {
		return exists
	}
	activity := events.Tasks[0].Running
	return activity != nil && strings.HasPrefix(activity.What, "the wait")
}

// isIdle reports whether all queues of an application are empty.
func (w *testbed) isIdle(d Desired) bool {
	for _, q := range w.Queues(d.InstanceName()).Queues {
		if q.Length > 0 {
			return false
		}
	}
	v, _ := w.find(d.InstanceName())
	return v.state == lifecycle.Settled
}
