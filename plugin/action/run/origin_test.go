package run

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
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
