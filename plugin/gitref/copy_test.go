package gitref

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// newRepository runs a shell script in a new repository.
func newRepository(t *testing.T, script string) string {
	t.Helper()
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs a shell")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	for _, role := range []string{"AUTHOR", "COMMITTER"} {
		t.Setenv("GIT_"+role+"_NAME", "a")
		t.Setenv("GIT_"+role+"_EMAIL", "a@example.test")
	}
	shell := exec.CommandContext(t.Context(), "sh", "-ec", "commit() { git add -A; git commit -qm next; }; git init -qb main\n"+script)
	shell.Dir = t.TempDir()
	out, err := shell.CombinedOutput()
	require.NoError(t, err, string(out))
	return shell.Dir
}

func TestCopyHasTheFilesOfACheckout(t *testing.T) {
	const oldAndNew = "mkdir a; echo old >a/file; commit; echo new >a/file; commit\n"
	for name, script := range map[string]string{
		"export-ignore":   "echo 'a export-ignore' >.gitattributes\n" + oldAndNew,
		"sparse checkout": oldAndNew + "git sparse-checkout set other",
		"submodule":       "git init -q a; (cd a; echo old >file; commit); commit; (cd a; echo new >file; commit); commit",
		"hook":            oldAndNew + `mkdir -p .git/hooks; printf '#!/bin/sh\ntouch hooked\n' >.git/hooks/post-index-change; chmod +x .git/hooks/*`,
	} {
		t.Run(name, func(t *testing.T) {
			dir := newRepository(t, script)
			c, err := New(t.Context(), dir, "HEAD~")
			require.NoError(t, err)
			copied, isInside := c.Locate(filepath.Join(c.Root, "a", "file"))
			require.True(t, isInside)
			text, err := os.ReadFile(copied)
			require.NoError(t, err)
			assert.Regexp(t, `^old\s+$`, string(text))
			assert.NoFileExists(t, filepath.Join(dir, "hooked"))
			require.NoError(t, c.Remove())
			assert.NoDirExists(t, c.temp)
		})
	}
}

func TestWrongRevisionsAreExplained(t *testing.T) {
	dir := newRepository(t, "touch a; commit; git checkout -q --orphan other; touch b; commit")
	for ref, want := range map[string]string{
		"absent": "not found", "main...": "no merge base", "main...other": "wanted one git revision", "--all": "wanted one git revision", "...": "wanted one git revision",
	} {
		_, err := New(t.Context(), dir, ref)
		assert.ErrorContains(t, err, want, ref)
	}
}
