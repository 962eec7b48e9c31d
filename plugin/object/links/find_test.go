package links

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestDevicesAttributesAndCertificatesAreKept(t *testing.T) {
	for source, kept := range map[string]string{
		"apiVersion: v1, kind: Pod, spec: {resourceClaims: [{name: a, resourceClaimName: gpu}]}":         "ResourceClaim shop/gpu",
		"apiVersion: v1, kind: Pod, spec: {resourceClaims: [{name: a, resourceClaimTemplateName: gpu}]}": "ResourceClaimTemplate shop/gpu",
		"apiVersion: v1, kind: PersistentVolumeClaim, spec: {volumeAttributesClassName: fast}":           "VolumeAttributesClass fast",

		"apiVersion: gateway.networking.k8s.io/v1, kind: ListenerSet, spec: {listeners: [{tls: {certificateRefs: [{name: tls}]}}]}": "Secret shop/tls",
	} {
		body := fixture.Body(t, "{metadata: {name: web, namespace: shop}, "+source+"}")
		var found []string
		for _, ref := range ListTargets(object.RefOf(body), body, Link.Keeps) {
			found = append(found, ref.Brief())
		}
		assert.Equal(t, []string{kept}, found)
	}
}
