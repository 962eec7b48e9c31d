package apply

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

func TestOnlyABuiltInJobHasAnUnseenEnd(t *testing.T) {
	for version, want := range map[string]readiness.JobEnd{"batch/v1": readiness.JobUnseen, "batch.volcano.sh/v1alpha1": ""} {
		n := &node{planned: creates(t, "{apiVersion: "+version+", kind: Job, metadata: {name: j}, spec: {ttlSecondsAfterFinished: 0}}")[0]}
		new(recorder).noteJobEnd(t.Context(), n, wait.Report{Type: wait.Began})
		assert.Equal(t, want, n.jobEnd, version)
	}
}
