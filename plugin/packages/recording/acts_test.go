package recording

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func TestActsHideSecretsThatNoSchemaMarks(t *testing.T) {
	for _, value := range []string{
		`{"token":"sesame"}`,
		`{"users":[{"password":"sesame"}]}`,
		`{"tls":{"key":"open-sesame-42"}}`,
		`{"pem":"-----BEGIN PRIVATE KEY-----sesame"}`,
		`{"url":"db://me:open-sesame@host"}`,
	} {
		patch, err := output.ParseValuesPatch([]byte(`[{"op":"add","path":"/internal","value":` + value + `}]`))
		require.NoError(t, err)
		run := Run{Request: hook.Request{Hook: &hook.Hook{}, Values: map[string]any{}}, Result: hook.Result{Patch: patch}}
		acts := run.DescribeValues(false)
		require.Len(t, acts, 1, value)
		assert.NotContains(t, acts[0].Content, "sesame")
		assert.Contains(t, run.DescribeValues(true)[0].Content, "sesame")
	}
}

func TestDigestTellsMaskedValuesApart(t *testing.T) {
	describe := func(password string) report.Act {
		patch, err := output.ParseValuesPatch([]byte(`[{"op":"add","path":"/password","value":"` + password + `"}]`))
		require.NoError(t, err)
		run := Run{Request: hook.Request{Hook: &hook.Hook{}, Values: map[string]any{}}, Result: hook.Result{Patch: patch}}
		return run.DescribeValues(false)[0]
	}
	first := describe("correct-horse")
	rotated := describe("battery-staple")
	assert.Equal(t, first, describe("correct-horse"))
	assert.Equal(t, first.Content, rotated.Content)
	assert.NotEqual(t, first.Digest, rotated.Digest)
}
