package git

import (
	"cmp"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// newRepository runs a shell script in a new repository.
func newRepository(t *testing.T, script string) string {
	t.Helper()
	fixture.SkipWithoutProgram(t, "sh")
	if strings.Contains(script, "ln -s") {
		fixture.SkipWithoutSymlinks(t)
	}
	// After a fetch, git may repack in the background, while the test removes the directory.
	config := filepath.Join(t.TempDir(), "gitconfig")
	require.NoError(t, os.WriteFile(config, []byte("[maintenance]\nauto = false\n"), 0o600))
	t.Setenv("GIT_CONFIG_GLOBAL", config)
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

func TestTreeReadsTheRevisionInEverySetUp(t *testing.T) {
	const (
		old               = "mkdir -p a; echo old >a/file; commit\n"
		edit              = "echo new >a/file; commit\n"
		other             = "echo 1 >>other; commit\n"
		submodule         = "git init -q a; (cd a; echo old >file; commit); commit; (cd a; echo new >file; commit); commit\n"
		clone             = "git config uploadpack.allowFilter true; git -c protocol.file.allow=always clone -q file://$PWD work "
		pointer           = `id=$(printf %064d 0); mkdir a; printf "version https://git-lfs.example/v1\noid sha256:$id\n" >a/file; commit;`
		absent, unfetched = "no such file", "a/file: its old content isn't in this clone"
	)
	for name, c := range map[string]struct{ script, variable, want string }{
		"changed":                    {script: old + edit},
		"unchanged":                  {script: old + other},
		"deleted":                    {script: old + other + "rm -r a"},
		"export-ignore":              {script: "echo 'a export-ignore' >.gitattributes\n" + old + edit},
		"sparse checkout":            {script: old + edit + "git sparse-checkout set other"},
		"SHA-256":                    {script: "rm -rf .git; git init -q --object-format=sha256\n" + old + edit},
		"submodule":                  {script: submodule},
		"needed shallow submodule":   {script: submodule + clone + "; git clone -q --depth 1 file://$PWD/a work/a", want: unfetched},
		"unused shallow submodule":   {script: "git init -q b; (cd b; " + other + ")\n" + old + edit + "rm -rf b/.git; git init -q b"},
		"shallow clone":              {script: other + old + edit + clone + "--depth 2"},
		"partial clone, unchanged":   {script: other + old + other + clone + "--filter=blob:none"},
		"partial clone, changed":     {script: old + edit + clone + "--filter=blob:none", want: unfetched},
		"linked worktree":            {script: old + edit + "git worktree add -q work"},
		"hook":                       {script: old + edit, variable: "GIT_DIR=.git"},
		"hook with its own index":    {script: submodule, variable: "GIT_INDEX_FILE=.git/index"},
		"refused directory":          {script: old + edit, variable: "GIT_TEST_ASSUME_DIFFERENT_OWNER=1", want: "git refuses the directory"},
		"autocrlf with LF":           {script: "git config core.autocrlf true\n" + old + edit},
		"autocrlf with CRLF":         {script: old + other + clone + "-c core.autocrlf=true", want: "^old\r\n$"},
		"CRLF only in the work tree": {script: "git config core.autocrlf input\n" + old + `printf 'new\r\n' >a/file; commit`, want: "^old\r\n$"},
		"committed CRLF":             {script: old + `printf 'old\r\n' >a/file; commit`},
		"filter":                     {script: "echo 'file filter=up' >.gitattributes; git config filter.up.clean 'tr a-z A-Z'; git config filter.up.smudge 'tr A-Z a-z'\n" + old + edit},
		"LFS with its object":        {script: pointer + edit + "mkdir -p .git/lfs/objects/00/00; echo old >.git/lfs/objects/00/00/$id"},
		"LFS without its object":     {script: pointer + edit, want: unfetched + `: run .git .*lfs fetch origin \w{40}`},
		"changed link":               {script: "mkdir b c; ln -s b a\n" + old + "rm a; ln -s c a\n" + edit},
		"absolute link":              {script: "mkdir b; ln -s $PWD/b a\n" + old + edit},
		"outside":                    {script: "mkdir a; echo old >a/file; git init -q work; cd work; ln -s ../a a\n" + other + other, want: "^old\nshared$"},
		"ignored file":               {script: "echo file >.gitignore\n" + old + other, want: "^old\nshared$"},
		"ignored directory":          {script: "echo a/ >.gitignore\n" + old + other, want: "^old\nshared$"},
		"ignored, but tracked":       {script: old + "echo file >.gitignore\n" + edit},
		"new":                        {script: other + old, want: absent},
		"new before git add":         {script: other + other + "mkdir a; echo new >a/file", want: absent},
	} {
		t.Run(name, func(t *testing.T) {
			dir := newRepository(t, c.script)
			if work := filepath.Join(dir, "work"); isRepository(work) {
				dir = work
			}
			if key, value, found := strings.Cut(c.variable, "="); found {
				t.Setenv(key, value)
			}
			assert.Regexp(t, cmp.Or(c.want, "^old\n$"), readOldFile(t, dir))
		})
	}
}

func TestAdvisedCommandFetchesTheOldContent(t *testing.T) {
	const (
		commits = "git config uploadpack.allowFilter true; mkdir a; echo old >a/file; commit; echo new >a/file; commit\n"
		module  = "git init -q a; (cd a; echo old >file; commit); commit; (cd a; echo new >file; commit); commit\n"
		clone   = "git clone -q file://$PWD work "
	)
	for name, script := range map[string]string{
		"without blobs":     commits + clone + "--filter=blob:none",
		"without trees":     commits + clone + "--filter=tree:0",
		"shallow too":       commits + clone + "--filter=blob:none --depth 2",
		"sparse":            commits + clone + "--filter=blob:none --sparse",
		"another remote":    commits + clone + "--filter=blob:none --origin upstream",
		"shallow submodule": module + clone + "; git clone -q --depth 1 file://$PWD/a work/a",
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(newRepository(t, script), "work")
			parts := strings.Split(readOldFile(t, dir), "`")
			require.Len(t, parts, 3)
			out, err := exec.CommandContext(t.Context(), "sh", "-c", parts[1]).CombinedOutput()
			require.NoError(t, err, string(out))
			assert.Equal(t, "old\n", readOldFile(t, dir))
		})
	}
}

func readOldFile(t *testing.T, dir string) string {
	t.Helper()
	tree, err := Open(t.Context(), dir, "HEAD~")
	if err != nil {
		return err.Error()
	}
	defer func() { require.NoError(t, tree.Close()) }()
	data, err := fs.ReadFile(tree.DirFS(dir), "a/file")
	if err != nil {
		return err.Error()
	}
	return string(data) + strings.Repeat("shared", len(tree.ListShared()))
}

func TestCopyHasAllFilesUntilClose(t *testing.T) {
	dir := newRepository(t, "echo old >a; echo old >b; commit; rm b")
	tree, err := Open(t.Context(), dir, "HEAD")
	require.NoError(t, err)
	copied, err := tree.Copy(filepath.Join(dir, "a"))
	require.NoError(t, err)
	assert.FileExists(t, filepath.Join(filepath.Dir(copied), "b"))
	require.NoError(t, tree.Close())
	assert.NoFileExists(t, copied)
}

func TestWrongRevisionsAreExplained(t *testing.T) {
	dir := newRepository(t, "touch a; commit; git checkout -q --orphan other; touch b; commit")
	for ref, want := range map[string]string{
		"absent": "not found", "main...": "no merge base", "main...other": "wanted one git revision", "--all": "wanted one git revision", "...": "wanted one git revision",
	} {
		_, err := Open(t.Context(), dir, ref)
		assert.ErrorContains(t, err, want, ref)
	}
}
