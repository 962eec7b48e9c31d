package links

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestTwoObjectsCollide(t *testing.T) {
	list := func(text string) []Exclusive {
		words := strings.SplitN(text, " ", 4)
		o := fixture.Objects(t, fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {namespace: %s, name: x}, %s}",
			words[0], words[1], words[2], words[3]))[0]
		return ListExclusives(o.Ref(), o.Body)
	}
	const (
		service     = "v1 Service "
		ingress     = "networking.k8s.io/v1 Ingress "
		certificate = "cert-manager.io/v1 Certificate "
		autoscaler  = "autoscaling/v2 HorizontalPodAutoscaler a spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}"
		scaled      = "keda.sh/v1alpha1 ScaledObject "
		class       = "scheduling.k8s.io/v1 PriorityClass a globalDefault: "
	)
	for _, c := range []struct{ first, second, want string }{
		{service + "a spec: {ports: [{nodePort: 30001}]}", service + "b spec: {healthCheckNodePort: 30001}", "[the node port 30001]"},
		{service + "a spec: {ports: [{nodePort: 0}]}", service + "a spec: {ports: [{nodePort: 0}]}", "[]"},
		{ingress + "a spec: {rules: [{host: h, http: {paths: [{path: /a}]}}]}", ingress + "b spec: {rules: [{host: h, http: {paths: [{path: /b}]}}]}", "[the host h]"},
		{certificate + "a spec: {secretName: tls}", certificate + "a spec: {secretName: tls}", "[the Secret tls]"},
		{certificate + "a spec: {secretName: tls}", certificate + "b spec: {secretName: tls}", "[]"},
		{autoscaler, scaled + "a spec: {scaleTargetRef: {name: web}}", "[the target Deployment a/web]"},
		{autoscaler, scaled + "b spec: {scaleTargetRef: {name: web}}", "[]"},
		{autoscaler, scaled + "a spec: {scaleTargetRef: {kind: StatefulSet, name: web}}", "[]"},
		{class + "true", class + "true", "[the value globalDefault: true]"},
		{class + "false", class + "false", "[]"},
	} {
		shared := slice.Filter(list(c.first), sets.New(list(c.second)...).Has)
		assert.Equal(t, c.want, fmt.Sprint(shared), c.second)
	}
}
