package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestOnlyChangesOfARollingTemplateRestartPods(t *testing.T) {
	image := Difference{At: fieldpath.MakePathOrDie("spec", "template", "spec", "containers", 0, "image"), Verdict: VerdictChange}
	for text, want := range map[string]bool{
		"{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}}":                                            true,
		"{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}, spec: {paused: true}}":                      false,
		"{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a}, spec: {updateStrategy: {type: OnDelete}}}": false,
		"{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: a}}":                                            false,
		"{apiVersion: batch/v1, kind: Job, metadata: {name: a}}":                                                  false,
	} {
		assert.Equal(t, want, RestartsPods(fixture.Body(t, text), image), text)
	}
	deployment := map[string]any{"apiVersion": "apps/v1", "kind": "Deployment"}
	assert.False(t, RestartsPods(deployment, Difference{At: image.At, Verdict: VerdictRelease}), "another manager keeps the value")
	assert.False(t, RestartsPods(deployment, Difference{At: fieldpath.MakePathOrDie("spec", "replicas"), Verdict: VerdictChange}))
}
