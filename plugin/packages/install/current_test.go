package install

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

func TestResetsNameTheOmittedFlags(t *testing.T) {
	install := func(o Options) Options {
		var d appsv1.Deployment
		require.NoError(t, runtime.DefaultUnstructuredConverter.FromUnstructured(deployment(o).Body, &d))
		read := readDeployment(&d)
		read.Rights, read.Protect, read.CreateNamespace, read.Rules, read.Operators = o.Rights, o.Protect, o.CreateNamespace, o.Rules, o.Operators
		return read
	}
	next, none := DefaultOptions("v1.1.0"), func(string) bool { return false }
	assert.Empty(t, Resets(install(DefaultOptions("v1.0.0")), next, none))
	current := install(Options{
		Namespace: "ns", Image: "own:1", PullSecrets: []string{"pull"}, Replicas: 2, Namespaces: []string{"a", "b"}, Rights: RightsMinimal,
		PlatformVersion: "v1.70.0", Requests: next.Requests, Limits: map[string]string{"memory": "2Gi"},
		Annotations: map[string]string{"token": "secret"}, Args: []string{"--drift-interval=1m"},
	})
	assert.Equal(t, []string{
		"--create-namespace=false", "--fixed-user=false", "--image=own:1", "--image-pull-secret=pull", "--limits=memory=2Gi", "--namespaces=a,b", "--platform-version=v1.70.0",
		"--pod-annotation=token=…", "--protect=false", "--rbac=minimal", "--replicas=2", "--webhook=false", "the arguments after --",
	}, Resets(current, next, none))
	assert.Equal(t, []string{"--replicas=2", "the arguments after --"}, Resets(current, next, func(flag string) bool { return flag != "replicas" }))

	current = install(some(func(o *Options) { o.Operators = []string{"b/x", "a/y"} }))
	next.Rules = true
	assert.Equal(t, []string{"--prometheus=false", "--trusted-operator=a/y,b/x"}, Resets(current, next, none))
	next.Protect = false
	assert.Empty(t, Resets(current, next, func(flag string) bool { return flag == "protect" || flag == "prometheus" }))
}
