package git

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestCommitMarksUncommittedFiles(t *testing.T) {
	fixture.SkipWithoutProgram(t, "git")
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
			t.Setenv("GIT_DIR", ".git") // as in a hook
			commit, uncommitted, err := FindCommit(t.Context(), []string{filepath.Join(dir, tt.input)})
			require.NoError(t, err)
			assert.Regexp(t, "^[0-9a-f]{40,}$", commit.Hash)
			assert.Equal(t, tt.want, uncommitted)
		})
	}
}
