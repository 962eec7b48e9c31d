package inventory

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestJudge(t *testing.T) {
	job := map[string]any{
		"apiVersion": "batch/v1", "kind": "Job", "metadata": map[string]any{"name": "once", "namespace": "a"},
		"spec": map[string]any{"ttlSecondsAfterFinished": int64(1)},
	}
	dying := map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap",
		"metadata": map[string]any{"name": "c", "deletionTimestamp": "2026-01-01T00:00:00Z", "finalizers": []any{"a/b"}},
	}
	misspelt := map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap",
		"metadata": map[string]any{"name": "c", "annotations": map[string]any{"kapp.k14s.io/update-strategy": "nonsense"}},
	}
	plain := map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "c"}}
	for name, test := range map[string]struct {
		entry state.Entry
		found Found
		want  string
	}{
		"there":                       {found: Found{Object: &unstructured.Unstructured{Object: plain}}, want: Ready},
		"missing":                     {want: Missing},
		"can't be read":               {found: Found{Err: errors.New("forbidden")}, want: Unknown},
		"being deleted":               {found: Found{Object: &unstructured.Unstructured{Object: dying}}, want: NotReady},
		"unknown annotation":          {found: Found{Object: &unstructured.Unstructured{Object: misspelt}}, want: Unknown},
		"has run and was deleted":     {entry: state.Entry{ContentHash: "x", Body: job}, want: Ready},
		"was never applied":           {entry: state.Entry{Body: job}, want: Missing},
		"a job that has just started": {entry: state.Entry{ContentHash: "x", Body: job}, found: Found{Object: &unstructured.Unstructured{Object: job}}, want: NotReady},
	} {
		verdict := Judge(test.entry, test.found, rules.Judge{})
		require.Equal(t, test.want, verdict.Status, name)
		require.Equal(t, name == "being deleted", verdict.Failed, name)
	}
	job["status"] = map[string]any{"conditions": []any{map[string]any{"type": "Failed", "status": "True", "reason": "BackoffLimitExceeded"}}}
	require.True(t, Judge(state.Entry{}, Found{Object: &unstructured.Unstructured{Object: job}}, rules.Judge{}).Failed)
}
