//go:build unix

package runtime

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// countRuns returns a command that sets another value in each run. A synchronization waits for the
// beforeHelm hook, because earlier values need no further reconciliation.
func (w *testbed) countRuns() string {
	return "journal=" + w.journal + `
if grep -q Synchronization $BINDING_CONTEXT_PATH; then
  for i in $(seq 900); do [ $(grep -c before $journal) -lt $(grep -c peers $journal) ] || break; sleep 0.1; done
fi
echo '{"op":"add","path":"/internal/peers","value":'$(wc -l < $journal)'}' > $VALUES_JSON_PATCH_PATH`
}

//nolint:tparallel // newWorld makes each subtest parallel
func TestLoopThroughTheValuesIsPausedAndReported(t *testing.T) {
	t.Parallel()
	const restarting = `metadata: {annotations: {peers: "{{ .Values.internal.peers }}"}, labels:`
	for name, c := range map[string]struct{ watch, templates string }{
		"an applied object": {"kind: ConfigMap, nameSelector: {matchNames: [d8a-shop-config]}, executeHookOnSynchronization: false", templates},
		"a synchronization": {"kind: Service, queue: side, waitForSynchronization: false", templates},
		"restarted Pods": {
			"kind: Pod, jqFilter: .metadata.name, executeHookOnSynchronization: false",
			strings.Replace(templates, "metadata: {labels:", restarting, 1),
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newSignedTestbed(t)
			w.pack("v1.0.0", map[string]string{
				"templates/all.yaml": c.templates,
				"hooks/peers.sh":     w.shell("peers", "kubernetes: [{apiVersion: v1, "+c.watch+"}]", w.countRuns()),
			})
			shop := w.desired("shop", "v1.0.0")
			w.start(shop)
			assert.Contains(t, w.waitFalse(shop, status.ValuesSettled, status.ReasonValuesNotSettled), "hooks/peers.sh")
			w.waitFor("the loop is paused", func() bool { return w.isIdle(shop) })
			assert.Equal(t, api.StateDegraded, w.judge(shop))
			// Each of six steps may take two reconciliations if an event is late, and each of these may apply twice.
			assert.LessOrEqual(t, w.revision(shop).Number, 6*2*2)
			assert.True(t, w.revision(shop).Deployed())
		})
	}
}

// newSelfTrigger returns a hook that raises the number in the object that it watches, up to 8.
func (w *testbed) newSelfTrigger() string {
	const config = `kubernetes: [{apiVersion: v1, kind: ConfigMap, nameSelector: {matchNames: [d8a-shop-count]},
  jqFilter: .data.count, executeHookOnSynchronization: false}]`
	return w.shell("count", config, `n=$(grep -o '"filterResult":"[0-9]*"' $BINDING_CONTEXT_PATH | tail -n 1 | tr -dc 0-9)
[ $n -lt 8 ] || exit 0
echo '{"operation":"MergePatch","kind":"cm","name":"count","mergePatch":{"data":{"count":"'$((n+1))'"}}}' > $KUBERNETES_PATCH_PATH`)
}

const firstCount = `{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-count}, data: {count: "0"}}`

func TestHookThatTriggersItselfIsPausedWithoutItsQueue(t *testing.T) {
	w := newSignedTestbed(t)
	shop := w.install(map[string]string{"hooks/count.sh": w.newSelfTrigger()})
	w.create(firstCount)
	assert.Contains(t, w.waitFalse(shop, status.ValuesSettled, status.ReasonValuesNotSettled), "d8a-shop-count")
	w.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: other, labels: {peer: "yes"}}}`)
	w.waitConfig("peers", "1")
	assert.Equal(t, "6", w.data("d8a-shop-count", "count"))
}

func TestLongChainContinuesAfterItsPauses(t *testing.T) {
	w := newTestbed(t)
	shop := w.install(map[string]string{"hooks/count.sh": w.newSelfTrigger()})
	w.create(firstCount)
	w.waitFor("the chain has ended", func() bool { return w.data("d8a-shop-count", "count") == "8" })
	w.waitJudged(shop, api.StateReady)
}

// The hook and the apply both write the object that the user edits.
func TestChangesFromOutsideAreNoLoop(t *testing.T) {
	w := newSignedTestbed(t)
	const config = `kubernetes: [{apiVersion: v1, kind: ConfigMap, nameSelector: {matchNames: [d8a-shop-config]},
  jqFilter: .data.count, executeHookOnSynchronization: false, executeHookOnEvent: [Modified]}]`
	const mark = `echo '{"operation":"MergePatch","kind":"cm","name":"config","mergePatch":{"data":{"seen":"yes"}}}' > $KUBERNETES_PATCH_PATH`
	shop := w.install(map[string]string{"hooks/peers.sh": w.shell("peers", config, slowCounter+"\n"+mark)})
	for count := 1; count <= 9; count++ {
		w.create(fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: d8a-shop-config}, data: {count: "%d"}}`, count))
		w.waitConfig("peers", strconv.Itoa(count))
	}
	w.waitJudged(shop, api.StateReady)
}
