package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/yamlio"
)

// pullRequest creates a branch that changes a timeout. The guide has written tazuna.yaml before.
const pullRequest = `kubectl config rename-context "$(kubectl config current-context)" prod
` + webChart + gitUser + `echo 'timeout: 5s' >canary.yaml
git add tazuna.yaml chart canary.yaml
git commit -qm first
git update-ref refs/remotes/origin/main HEAD
echo '{replicas: 1, timeout: 10s, tag: 1.0.0}' >chart/values.yaml
`

// jobVariables stands in for the variables and secrets of both CI systems.
const jobVariables = `export IMAGE=registry.example.com/shop/web TAZUNA_PLAN_KEY=0123456789abcdef KUBECONFIG_TEXT="$(cat "$KUBECONFIG")"
export GITHUB_BASE_REF=main GITHUB_SHA=aaaaaaa GITHUB_STEP_SUMMARY=summary.md RUNNER_TEMP=.
export CI_COMMIT_SHA=bbbbbbb CI_MERGE_REQUEST_DIFF_BASE_SHA="$(git rev-parse HEAD)"
`

func TestPullRequestGuide(t *testing.T) {
	t.Parallel()
	b := newSlowSite(t).newSandbox(t, "guide")
	guides := filepath.Join(repository(t), "docs", "guides")
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(guides, name))
		require.NoError(t, err)
		return string(text)
	}
	// The control plane is shared. Both names have the same length, so the columns of the output stay.
	document := strings.ReplaceAll(read("pull-requests.md"), "storefront", b.namespace)
	b.file(t, "tazuna.yaml", fence.FindStringSubmatch(document)[2])
	b.follow(t, reader{env: asOnTerminal(), prepare: pullRequest}, document)
	assert.Contains(t, b.read(t, "plan.md"), "web:1.4.2")

	document = strings.ReplaceAll(read("images.md"), "storefront", b.namespace)
	b.follow(t, reader{prepare: strings.ReplaceAll(stagingContext, "shop", b.namespace)}, document)

	const workflow = "github-actions.yaml"
	for _, pipeline := range []struct{ file, jobs, diff, tag string }{
		{workflow, "diff staging plan apply drift", "comment.md", "aaaaaaa"},
		{"gitlab-ci.yaml", "diff plan apply drift", "diff.html", "bbbbbbb"},
	} {
		b.file(t, pipeline.diff, "")
		for job := range strings.FieldsSeq(pipeline.jobs) {
			script := findPluginSteps(t, read(pipeline.file), job)
			if job == "diff" {
				script = "export KUBECONFIG=none\n" + script
			}
			require.Zero(t, b.inHome(t, jobVariables+script), script)
		}
		assert.Contains(t, b.read(t, pipeline.diff), "TIMEOUT")
		assert.Contains(t, b.read(t, pipeline.diff), "without a cluster")
		out, _ := b.shell(t, "kubectl get deployment web -o 'jsonpath={..image}'")
		assert.Equal(t, "registry.example.com/shop/web:"+pipeline.tag, out)
	}

	b.file(t, "tazuna.yaml", strings.ReplaceAll(fence.FindStringSubmatch(read("previews.md"))[2], "site", b.namespace+"-site"))
	preview := findPluginSteps(t, read(workflow), "preview")
	require.Zero(t, b.inHome(t, jobVariables+"NUMBER=7 ACTION=opened\n"+preview+"kubectl get deployment web -n preview-pr-7"))
	require.Zero(t, b.inHome(t, jobVariables+"NUMBER=7 ACTION=closed\n"+preview+"! kubectl get namespace preview-pr-7"))

	t.Run("actionlint", func(t *testing.T) {
		t.Parallel()
		if _, code := b.shell(t, "command -v actionlint"); code != 0 {
			t.Skip("needs actionlint")
		}
		out, code := b.shell(t, "actionlint "+b.file(t, workflow, read(workflow)))
		assert.Zero(t, code, out)
	})
}

// findPluginSteps returns the steps of a job that run the plugin, for GitHub or GitLab.
func findPluginSteps(t *testing.T, pipeline, name string) string {
	t.Helper()
	type job struct {
		Steps  []struct{ Run string }
		Script []string
	}
	var file struct {
		Jobs                     map[string]job
		Diff, Plan, Apply, Drift job
	}
	require.NoError(t, yamlio.Unmarshal([]byte(pipeline), name, &file))
	steps := map[string]job{"diff": file.Diff, "plan": file.Plan, "apply": file.Apply, "drift": file.Drift}[name].Script
	for _, step := range file.Jobs[name].Steps {
		if strings.Contains(step.Run, "kubectl-tazuna ") {
			steps = append(steps, step.Run)
		}
	}
	require.NotEmpty(t, steps, name)
	return strings.Join(steps, "\n")
}
