package run

import (
	"context"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// findOrigin asks the API server for the user, and git for the commit. Unknown facts stay empty.
func (r *Run) findOrigin(ctx context.Context) (o state.Origin) {
	var err error
	if o.Username, err = r.planned.client.Username(ctx); err != nil {
		klog.V(2).InfoS("the name of the user is unknown", "error", err)
	}
	if r.target != nil {
		o.Commit, o.Uncommitted = r.target.Commit, r.target.Uncommitted
		return o
	}
	o.Commit, o.Uncommitted = findCommit(ctx, r.planned.listInputs())
	return o
}

// listInputs returns the files and directories that the user has named, and then the files with
// objects.
func (p *Prepared) listInputs() []string {
	s := p.loaded.Source
	paths := append([]string{s.Kustomize}, s.Files...)
	if p.loaded.File != nil {
		paths = []string{p.loaded.File.Path}
	}
	for _, r := range p.results {
		for _, o := range r.Objects {
			paths = append(paths, o.Origin.File)
		}
	}
	return slices.DeleteFunc(slices.Compact(paths), func(path string) bool {
		info, err := os.Stat(path)
		return err != nil || !info.IsDir() && !info.Mode().IsRegular()
	})
}

// findCommit returns the commit of the repository with the first input, or with the working
// directory. It is empty without git. The files are uncommitted if a tracked file of the repository has
// changed, or if git doesn't track an input. Other untracked files, such as a saved plan, don't count.
func findCommit(ctx context.Context, inputs []string) (commit string, uncommitted bool) {
	dir := "."
	if len(inputs) > 0 {
		dir = inputs[0]
		if info, err := os.Stat(dir); err == nil && !info.IsDir() {
			dir = filepath.Dir(dir)
		}
	}
	git := func(args ...string) (string, error) {
		out, err := exec.CommandContext(ctx, "git", append([]string{"-C", dir, "--no-optional-locks", "-c", "core.fsmonitor=false"}, args...)...).Output()
		return string(out), err
	}
	head, err := git("rev-parse", "HEAD", "--show-toplevel")
	if err != nil {
		return "", false
	}
	commit, root, _ := strings.Cut(strings.TrimSpace(head), "\n")
	status, err := git("status", "--porcelain", "-z", "--untracked-files=normal")
	if err != nil {
		return commit, true // the files may differ
	}
	for line := range strings.SplitSeq(status, "\x00") {
		name, isUntracked := strings.CutPrefix(line, "?? ")
		if line != "" && (!isUntracked || containsInput(filepath.Join(root, name), inputs)) {
			return commit, true
		}
	}
	return commit, false
}

// containsInput reports whether a path is one of the inputs, or a directory with one of them.
func containsInput(path string, inputs []string) bool {
	return slices.ContainsFunc(inputs, func(input string) bool {
		if absolute, err := filepath.Abs(input); err == nil {
			input = absolute
		}
		if resolved, err := filepath.EvalSymlinks(input); err == nil { // git resolves the root too
			input = resolved
		}
		return input == path || strings.HasPrefix(input, path+string(filepath.Separator))
	})
}

// findJobURL returns the address of the CI job that runs this program, without credentials.
func findJobURL(getenv func(string) string) string {
	var candidates []string
	if id := getenv("GITHUB_RUN_ID"); id != "" {
		candidates = append(candidates, getenv("GITHUB_SERVER_URL")+"/"+getenv("GITHUB_REPOSITORY")+"/actions/runs/"+id)
	}
	for _, name := range []string{"CI_JOB_URL", "BUILDKITE_BUILD_URL", "CIRCLE_BUILD_URL", "BUILD_URL"} {
		candidates = append(candidates, getenv(name))
	}
	for _, text := range candidates {
		if u, err := url.Parse(text); err == nil && u.Host != "" {
			u.User, u.RawQuery = nil, ""
			return u.String()
		}
	}
	return ""
}
