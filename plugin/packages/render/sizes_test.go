package render

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

func objectsFrom(t *testing.T, texts ...string) []object.Object {
	t.Helper()
	out := make([]object.Object, len(texts))
	for i, text := range texts {
		require.NoError(t, yaml.Unmarshal([]byte(text), &out[i].Body))
	}
	return out
}

func TestRequestsScaleWorkloadAndAutoscaler(t *testing.T) {
	for text, want := range map[string]string{
		"replicas: 6":                    "6 6 6 <nil>",
		"minReplicas: 3, maxReplicas: 9": "2 3 9 <nil>",
		"replicas: 1":                    "needs at least 2 replicas",
		"minReplicas: 3":                 "set either replicas",
	} {
		r := &Result{Objects: objectsFrom(t,
			`{kind: Deployment, metadata: {name: a, annotations: {`+scaleDownDisabled+`: "true"}}, spec: {replicas: 2}}`,
			`{kind: HorizontalPodAutoscaler, spec: {maxReplicas: 4, scaleTargetRef: {kind: Deployment, name: a}}}`)}
		var requests []api.ResourceRequest
		require.NoError(t, yaml.Unmarshal([]byte("[{kind: Deployment, name: a, "+text+"}]"), &requests))
		err, scaler := r.resize(requests), child(r.Objects[1].Body, "spec")
		assert.Contains(t, fmt.Sprintln(child(r.Objects[0].Body, "spec")["replicas"], scaler["minReplicas"], scaler["maxReplicas"], err), want)
	}
}

func TestEndpointsOfRoutes(t *testing.T) {
	const kind = "{apiVersion: " + gatewayGroup + "/v1, kind: "
	for spec, want := range map[string][]Endpoint{
		`hostnames: [a.test], parentRefs: [{name: gateway}]`:                           {{URL: "http://a.test/"}},
		`hostnames: [a.test], parentRefs: [{kind: ListenerSet, name: s}]`:              {{URL: "https://a.test/"}},
		`parentRefs: [{kind: ListenerSet, name: s, sectionName: plain}]`:               {{URL: "http://b.test/"}},
		`hostnames: [a.test], rules: [{matches: [{path: {value: /x}}]}]`:               {{URL: "http://a.test/x"}},
		`hostnames: [a.test], rules: [{matches: [{path: {type: RegularExpression}}]}]`: nil,
	} {
		assert.Equal(t, want, Endpoints(objectsFrom(t,
			kind+`HTTPRoute, metadata: {annotations: {`+EndpointAnnotation+`: "true"}}, spec: {`+spec+`}}`,
			kind+`ListenerSet, metadata: {name: s}, spec: {listeners: [{hostname: "*.test", protocol: HTTPS}, {name: plain, hostname: b.test}]}}`)), spec)
	}
}
