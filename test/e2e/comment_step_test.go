package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/itchyny/gojq"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func TestWorkflowEditsOnlyItsOwnComment(t *testing.T) {
	t.Parallel()
	const (
		bot    = "github-actions[bot]"
		marker = "<!-- kubectl-tazuna: deploy/diff -->"
		body   = marker + "\n\nnew diff\n"
		create = "POST repos/shop/web/issues/7/comments\n" + body
		edit   = "PATCH repos/shop/web/issues/comments/3000000001\n" + body
	)
	comment := func(id int64, login, text string) string {
		return fmt.Sprintf(`{"id": %d, "user": {"login": %q}, "body": %q}`, id, login, text)
	}
	own := comment(3000000001, bot, marker+"\n\nold diff")
	coverage := comment(2, bot, "coverage: 90%")
	for name, c := range map[string]struct {
		comments []string
		want     string
	}{
		"no comment":               {nil, create},
		"another workflow":         {[]string{coverage}, create},
		"a copy of the workflow":   {[]string{comment(3, bot, "<!-- kubectl-tazuna: staging/diff -->")}, create},
		"a user copied the marker": {[]string{comment(4, "alice", marker)}, create},
		"a workflow quotes it":     {[]string{comment(5, bot, "> "+marker)}, create},
		"before another comment":   {[]string{own, coverage}, edit},
		"on a later page":          {[]string{coverage, own}, edit},
		"two own comments":         {[]string{comment(6, bot, marker), own}, edit},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, err := runCommentStep(t, "["+strings.Join(c.comments, ",")+"]")
			require.NoError(t, err, out)
			assert.Equal(t, c.want, out)
		})
	}

	out, err := runCommentStep(t, "an outage")
	require.Error(t, err)
	assert.NotContains(t, out, "POST", "a failed search must not add a second comment")
}

// runCommentStep runs the step of the sample workflow with fakeGH, and returns its output.
func runCommentStep(t *testing.T, comments string) (string, error) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repository(t), "docs", "guides", "github-actions.yaml"))
	require.NoError(t, err)
	type step struct{ Run string }
	var workflow struct {
		Jobs map[string]struct{ Steps []step }
	}
	require.NoError(t, yamlio.Unmarshal(text, "workflow", &workflow))
	steps := workflow.Jobs["diff"].Steps
	at := slices.IndexFunc(steps, func(s step) bool { return strings.Contains(s.Run, "gh ") })
	require.GreaterOrEqual(t, at, 0, "no step runs gh")

	script := `gh() { fake-gh "$@"; }; echo 'new diff' >comment.md; ` + steps[at].Run
	command := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", script)
	command.Dir = t.TempDir()
	command.Env = append(os.Environ(), "COMMENTS="+comments, "NUMBER=7",
		"GITHUB_REPOSITORY=shop/web", "GITHUB_WORKFLOW=deploy", "GITHUB_JOB=diff")
	out, err := command.CombinedOutput()
	return string(out), err
}

// fakeGH stands in for `gh api`. It lists $COMMENTS, and prints write requests.
func fakeGH(args []string) error {
	flags := pflag.NewFlagSet("gh", pflag.ContinueOnError)
	method := flags.String("method", "GET", "")
	field := flags.String("field", "", "")
	filter := flags.String("jq", ".", "")
	paginate := flags.Bool("paginate", false, "")
	flags.Bool("silent", false, "")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if flags.Arg(0) != "api" {
		return errors.New("usage: gh api PATH")
	}
	request := *method + " " + flags.Arg(1)
	if request == "GET repos/shop/web/issues/7/comments" {
		return printComments(*filter, *paginate)
	}
	body, err := os.ReadFile(strings.TrimPrefix(*field, "body=@"))
	if err != nil {
		return fmt.Errorf("%s: %w", request, err)
	}
	fmt.Fprintf(os.Stdout, "%s\n%s", request, body)
	return nil
}

// printComments filters each page separately, as gh does. A page has one comment.
func printComments(filter string, paginate bool) error {
	var comments []any
	if err := json.Unmarshal([]byte(os.Getenv("COMMENTS")), &comments); err != nil {
		return err
	}
	parsed, err := gojq.Parse("[" + filter + `| "\(.)\n"] | join("")`)
	if err != nil {
		return err
	}
	code, err := gojq.Compile(parsed, gojq.WithEnvironLoader(os.Environ))
	if err != nil {
		return err
	}
	for page := range slices.Chunk(comments, 1) {
		lines, _ := code.Run(page).Next() // join has exactly one result
		if err, failed := lines.(error); failed {
			return err
		}
		fmt.Fprint(os.Stdout, lines)
		if !paginate {
			break
		}
	}
	return nil
}
