package readiness

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestIsHalfway(t *testing.T) {
	for status, want := range map[string]bool{
		"Deployment, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 1}":                   false,
		"Deployment, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 1, readyReplicas: 2}":                   true,
		"Deployment, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 2, readyReplicas: 4}":                   false,
		"Deployment, status: {observedGeneration: 2, replicas: 5, updatedReplicas: 3, readyReplicas: 4}":                   true,
		"Deployment, status: {observedGeneration: 1, replicas: 2, updatedReplicas: 2, readyReplicas: 2}":                   false,
		"Deployment, status: {observedGeneration: 2, replicas: 2, updatedReplicas: 2}":                                     false,
		"DaemonSet, status: {observedGeneration: 2, currentNumberScheduled: 4, updatedNumberScheduled: 2, numberReady: 3}": false,
		"DaemonSet, status: {observedGeneration: 2, currentNumberScheduled: 4, updatedNumberScheduled: 2, numberReady: 4}": true,
	} {
		body := fixture.Body(t, "{apiVersion: apps/v1, metadata: {name: a, generation: 2}, kind: "+status+"}")
		assert.Equal(t, want, IsHalfway(&unstructured.Unstructured{Object: body}), status)
	}
}
