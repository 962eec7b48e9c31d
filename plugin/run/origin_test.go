package run

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestCommitMarksUncommittedFiles(t *testing.T) {
	for name, tt := range map[string]struct {
		writes, input string
		want          bool
	}{
		"clean":                     {"", "app/web.yaml", false},
		"edited input":              {"app/web.yaml", "app/web.yaml", true},
		"edited base":               {"base.yaml", "app", true},
		"untracked input":           {"app/new.yaml", "app/new.yaml", true},
		"input in untracked folder": {"new/web.yaml", "new/web.yaml", true},
		"untracked file besides it": {"app/plan.json", "app", false},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write := func(file, text string) {
				require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, file)), 0o700))
				require.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600))
			}
			write("app/web.yaml", "1")
			write("base.yaml", "1")
			for _, args := range [][]string{{"init"}, {"add", "."}, {"-c", "user.name=dev", "-c", "user.email=dev@example.com", "-c", "commit.gpgsign=false", "commit", "-m", "first"}} {
				out, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", dir}, args...)...).CombinedOutput()
				require.NoError(t, err, string(out))
			}
			if tt.writes != "" {
				write(tt.writes, "changed")
			}
			commit, uncommitted := findCommit(t.Context(), []string{filepath.Join(dir, tt.input)})
			assert.Regexp(t, "^[0-9a-f]{40,}$", commit)
			assert.Equal(t, tt.want, uncommitted)
		})
	}
}

func TestFindJobURL(t *testing.T) {
	for want, env := range map[string]map[string]string{
		"":                                       {"BUILD_URL": "not an address"},
		"https://ci.example/jobs/7":              {"CI_JOB_URL": "https://robot:word@ci.example/jobs/7?token=word"},
		"https://git.example/a/b/actions/runs/9": {"GITHUB_SERVER_URL": "https://git.example", "GITHUB_REPOSITORY": "a/b", "GITHUB_RUN_ID": "9"},
	} {
		assert.Equal(t, want, findJobURL(func(name string) string { return env[name] }))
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
