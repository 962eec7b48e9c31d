package run

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// askForUsername sends the request for the name of the user once, and doesn't wait for the answer.
func (w *writer) askForUsername(ctx context.Context, client *cluster.Client) {
	if w.username == nil {
		w.username = cluster.ReadAhead(func() (string, error) { return client.Username(ctx) })
	}
}

// findUsername returns the name that the API server has for the user, or "".
func (w *writer) findUsername(ctx context.Context, client *cluster.Client) string {
	w.askForUsername(ctx, client)
	name, err := w.username()
	if err != nil {
		klog.V(2).InfoS("the name of the user is unknown", "error", err)
	}
	return name
}

// signRevision returns a revision with the time, the user, the operation and the message of the run.
func (w *writer) signRevision(compared *objectPlan, rev history.Revision, username string) history.Revision {
	masker := compared.set.masker(false).WithSecrets(compared.Plan.Masker.Secrets())
	if w.started.IsZero() {
		w.started = compared.conn.loader.Clock.Now().UTC()
	}
	rev.Time = w.started.Truncate(time.Second)
	rev.Settings.Started = w.started
	rev.Operation = w.options.Operation
	rev.User = cmp.Or(username, history.LocalUser(compared.conn.loader.Identity.User))
	rev.JobURL = compared.conn.loader.Identity.JobURL
	rev.Message = masker.Scrub(w.options.Message)
	return rev
}

// findCommit asks git for the commit of built manifests. Unknown facts stay empty.
func (conn *connection) findCommit(ctx context.Context, results []builder.Result, remarks *plan.Findings) journal.Commit {
	head, hasChanges, err := git.FindCommit(ctx, listInputs(conn.loaded.File, results))
	if errors.Is(err, git.ErrRefused) {
		head.Hash = findJobCommit(conn.loader.Getenv)
		remarks.Add(plan.Note(plan.TypeHistory, "%v. The revision has the commit of the CI's variables: %s",
			err, cmp.Or(head.Hash, "none")))
	}
	return journal.Commit{Commit: head, HasChanges: hasChanges}
}

// newRepositoryFinder returns a function for state.Record.Repository. It asks git when it is first called.
func (f *builtFiles) newRepositoryFinder(ctx context.Context) func() string {
	return sync.OnceValue(func() string { return git.IdentifyRepository(ctx, listInputs(f.conn.loaded.File, f.results)) })
}

// listInputs returns the files and directories that the user has named, and then the files with
// objects.
func listInputs(file *config.File, results []builder.Result) []string {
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
