package hooks

import (
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// The scripts chart-hooks-as-with-helm, chart-hook-that-hangs and type-helm test hooks in a
// cluster.

func TestOnlyHooksAndObjectsOfTheReleaseAreReplaced(t *testing.T) {
	h := &hook{
		Runner: Runner{Manifest: "m", Record: state.RecordOf("m", []state.Entry{{
			Key: state.Key{Manifest: "m", Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: "a"}, UID: "recorded",
		}})},
		release: "web", namespace: "shop",
		Hook: helm.Hook{Object: object.Object{DefaultNamespace: "shop", Body: map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "a"},
		}}},
	}
	for name, test := range map[string]struct {
		annotations map[string]string
		uid         types.UID
		want        bool
	}{
		"a hook of this release":                 {map[string]string{helm.HookOfAnnotation: "m/web"}, "", true},
		"a hook from before a rename":            {map[string]string{helm.HookOfAnnotation: "former/web"}, "", true},
		"a hook of a release with a longer name": {map[string]string{helm.HookOfAnnotation: "m/old-web"}, "", false},
		"a hook of another release":              {map[string]string{helm.HookOfAnnotation: "m/other", helm.HookAnnotation: "pre-install"}, "", false},
		"a hook that Helm created":               {map[string]string{helm.HookAnnotation: "pre-install"}, "", true},
		"an object of this manifest":             {nil, "recorded", true},
		"an object with its name":                {nil, "another", false},
		"an object of Helm's release":            {helm.Key{Name: "web", Namespace: "shop"}.Annotations(), "", true},
		"an object of Helm's release elsewhere":  {helm.Key{Name: "web", Namespace: "other"}.Annotations(), "", false},
		"an object of another user":              {nil, "", false},
	} {
		live := &unstructured.Unstructured{Object: map[string]any{}}
		live.SetAnnotations(test.annotations)
		live.SetUID(test.uid)
		assert.Equal(t, test.want, h.belongsToRelease(live), name)
	}
}

func TestOnlyJobsAndPodsAreWaitedFor(t *testing.T) {
	for kind, waits := range map[string]bool{
		"batch/v1 Job": true, "v1 Pod": true, "apiextensions.k8s.io/v1 CustomResourceDefinition": true,
		"apps/v1 Deployment": false, "v1 PersistentVolumeClaim": false, "example.com/v1 Job": false,
	} {
		version, name, _ := strings.Cut(kind, " ")
		s, err := readStrategy(map[string]any{"apiVersion": version, "kind": name})
		require.NoError(t, err)
		assert.Equal(t, waits, !s.NoWait, kind)
		assert.True(t, s.RunsOnce, kind)
	}
}

func TestErrorsOfHooksHideSecrets(t *testing.T) {
	h := &hook{release: "web", event: helm.PreInstall, Hook: helm.Hook{Object: object.Object{Body: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "s"}, "stringData": map[string]any{"a": "hunter22"},
	}}}}
	err := h.explain(errors.New(`Secret "s" is invalid: data[a]: Invalid value: "hunter22"`))
	require.ErrorContains(t, err, "the pre-install hook Secret s of release web failed: ")
	assert.NotContains(t, err.Error(), "hunter22")
}
