package run

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

func TestFindJobURL(t *testing.T) {
	for want, env := range map[string]map[string]string{
		"":                                       {"BUILD_URL": "not an address"},
		"https://ci.example/jobs/7":              {"CI_JOB_URL": "https://robot:word@ci.example/jobs/7?token=word"},
		"https://git.example/a/b/actions/runs/9": {"GITHUB_SERVER_URL": "https://git.example", "GITHUB_REPOSITORY": "a/b", "GITHUB_RUN_ID": "9"},
	} {
		assert.Equal(t, want, host.FindJobURL(func(name string) string { return env[name] }))
	}
}

func TestJudgeRevision(t *testing.T) {
	for _, tt := range []struct {
		recorded                    string
		hasSucceeded, isInterrupted bool
		want                        history.Result
	}{
		{"", true, false, history.Done},
		{"", false, false, history.Failed},
		{"", false, true, history.Interrupted},
		{state.ResultPartial, true, false, history.Partial},
		{state.ResultPartial, false, false, history.Failed},
		{state.ResultUndone, true, false, history.RolledBack}, // another manifest of the run has failed
		{state.ResultInterrupted, true, false, history.Interrupted},
		{state.ResultFailed, true, false, history.Failed},
	} {
		assert.Equal(t, tt.want, judgeRevision(tt.recorded, tt.hasSucceeded, tt.isInterrupted), "%+v", tt)
	}
}
