package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestPipelinesInstallOnlyTheCheckedArchive(t *testing.T) {
	t.Parallel()
	for _, program := range []string{"curl", "sha256sum"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip("needs " + program)
		}
	}
	const release = `mkdir bin
touch kubectl-tazuna
tar -czf release.tgz kubectl-tazuna
ARCHIVE="file://$PWD/release.tgz" RUNNER_TEMP=. ARCHIVE_SHA256=$(sha256-hex release.tgz | cut -c 1-64)
`
	installation := regexp.MustCompile(`(?s)curl -.*? kubectl-tazuna\n`)
	inDirectory := strings.NewReplacer("    - ", "", "sudo ", "", "/usr/local/", "", "/tmp/", "")
	for _, file := range []string{"github-actions.yaml", "gitlab-ci.yaml"} {
		text, err := os.ReadFile(filepath.Join(repository(t), "docs", "guides", file))
		require.NoError(t, err)
		steps := installation.FindAllString(string(text), -1)
		require.Len(t, steps, 1, file)
		for change, wantsProgram := range map[string]bool{
			"":                       true,
			"ARCHIVE_SHA256=FILL-IN": false,
			"tar -czf release.tgz kubectl-tazuna bin": false,
		} {
			job := exec.CommandContext(t.Context(), "sh", "-ec", release+change+"\n"+inDirectory.Replace(steps[0]))
			job.Dir = t.TempDir()
			out, err := job.CombinedOutput()
			assert.Equal(t, wantsProgram, err == nil, "%s: %s\n%s", file, change, out)
			_, err = os.Stat(filepath.Join(job.Dir, "bin", "kubectl-tazuna"))
			assert.Equal(t, wantsProgram, err == nil, "%s: %s", file, change)
		}
	}
}
