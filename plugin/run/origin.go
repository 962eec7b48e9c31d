package run

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// askForUsername sends the request for the name of the user once, and doesn't wait for the answer.
func (r *Run) askForUsername(ctx context.Context) {
	client := r.planned.client
	if r.username == nil {
		r.username = cluster.ReadAhead(func() (string, error) { return client.Username(ctx) })
	}
}

// findOrigin asks the API server for the user, and git for the commit. Unknown facts stay empty.
func (r *Run) findOrigin(ctx context.Context) (o state.Origin) {
	r.askForUsername(ctx)
	var err error
	o.Username, err = r.username()
	if err != nil {
		klog.V(2).InfoS("the name of the user is unknown", "error", err)
	}
	if r.destination != nil {
		o.Commit = r.destination.Commit
		o.Uncommitted = r.destination.Uncommitted
		o.CommitTime = r.destination.Settings.CommitTime
		return o
	}
	head, uncommitted, err := git.FindCommit(ctx, listInputs(r.planned.loaded.File, r.planned.results))
	o.Commit = head.Hash
	o.CommitTime = head.Time
	o.Uncommitted = uncommitted
	if errors.Is(err, git.ErrRefused) {
		o.Commit = findJobCommit(r.planned.loader.Getenv)
		r.result.AddNote("%v. The revision has the commit of the CI's variables: %s", err, cmp.Or(o.Commit, "none"))
	}
	return o
}

// listInputs returns the files and directories that the user has named, and then the files with
// objects.
func listInputs(file *config.File, results []build.Result) []string {
	paths := slices.Clone(file.Inputs)
	for _, r := range results {
		for _, o := range r.Objects {
			paths = append(paths, o.Origin.File)
		}
	}
	return slices.DeleteFunc(slices.Compact(paths), func(path string) bool {
		info, err := os.Stat(path)
		return err != nil || (!info.IsDir() && !info.Mode().IsRegular())
	})
}

// findJobCommit returns the commit that the CI system has checked out, or "".
func findJobCommit(getenv func(string) string) string {
	for _, name := range []string{"GITHUB_SHA", "CI_COMMIT_SHA", "BUILDKITE_COMMIT", "CIRCLE_SHA1", "GIT_COMMIT"} {
		if git.IsHash(getenv(name)) {
			return getenv(name)
		}
	}
	return ""
}
