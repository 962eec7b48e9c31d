package apply

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
)

func TestFailFastLetsAClaimBindToAVolumeOfTheRun(t *testing.T) {
	const claim = "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: x}, spec: {storageClassName: manual}}"
	const volume = "{apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {storageClassName: manual}}"
	for objects, want := range map[string]Outcome{
		claim:                      OutcomeFailed,
		volume + "\n---\n" + claim: OutcomeApplied,
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t)
			h.exec.Policy.Stuck = wait.FailIfStuck
			bind := func(u *unstructured.Unstructured) { u.Object["status"] = map[string]any{"phase": "Bound"} }
			defer time.AfterFunc(15*time.Second, func() { h.cluster.change("PersistentVolumeClaim x/data", bind) }).Stop()
			assert.Equal(t, want, of(h.run(creates(t, objects)...), "data").Outcome, objects)
		})
	}
}
