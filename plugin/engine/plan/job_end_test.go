package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestJudgeRemovedJob(t *testing.T) {
	job := map[string]any{"kind": "Job", "spec": map[string]any{"ttlSecondsAfterFinished": int64(0)}}
	failed := state.Entry{ContentHash: "a", Awaited: true, JobEnd: readiness.JobFailed}
	for name, c := range map[string]struct {
		entry   state.Entry
		applied map[string]any
		live    *unstructured.Unstructured
		want    readiness.JobEnd
	}{
		"a run saw it fail":                {failed, job, nil, readiness.JobFailed},
		"an older version stopped waiting": {state.Entry{ContentHash: "a", Awaited: true}, job, nil, readiness.JobUnseen},
		"no run waited":                    {state.Entry{ContentHash: "a"}, job, nil, readiness.JobCompleted},
		"never applied":                    {state.Entry{}, job, nil, ""},
		"it still exists":                  {failed, job, &unstructured.Unstructured{Object: job}, ""},
		"no TTL":                           {failed, map[string]any{"kind": "Job"}, nil, ""},
	} {
		assert.Equal(t, c.want, JudgeRemovedJob(c.entry, c.applied, c.live), name)
	}
}
