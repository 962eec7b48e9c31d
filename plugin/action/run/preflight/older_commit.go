package preflight

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// shortCommitDigits is the length of a commit in messages.
const shortCommitDigits = 12

// Deployed is the commit that the objects of a manifest come from.
type Deployed struct {
	Manifest string
	Commit   git.Commit
}

// OlderHeads has the commit of the files for each deployed commit that is newer.
type OlderHeads map[git.Commit]git.Head

// ListReplaced returns the commits of the manifests that a plan changes.
func ListReplaced(p *plan.Plan) (all []Deployed) {
	for _, m := range p.Manifests {
		if m.Record != nil && p.HasChanges(m.Name) {
			all = append(all, Deployed{m.Name, findDeployedCommit(m.Record)})
		}
	}
	return all
}

// WarnAboutOlderCommit warns about each result of ListReplaced that is newer than the files.
func WarnAboutOlderCommit(replaced []Deployed, heads OlderHeads) (findings plan.Findings) {
	for _, d := range replaced {
		if head, isOlder := heads[d.Commit]; isOlder {
			findings.Add(plan.Caution(failon.TypeOlderCommit, "%s. Applying the files undoes the newer changes", d.describe(head)).In(d.Manifest))
		}
	}
	return findings
}

// ListDeployedSince returns the commits of the runs that have succeeded since a first plan read its records.
func ListDeployedSince(first map[string]*state.Record, second *plan.Plan) (all []Deployed) {
	for _, m := range second.Manifests {
		if m.Record == nil || first[m.Name] == nil {
			continue
		}
		before := first[m.Name].LastRun.Effective()
		now := m.Record.LastRun.Effective()
		hasSucceeded := now.Result == state.ResultDone || now.Result == state.ResultPartial
		if hasSucceeded && (now.Result != before.Result || now.Commit != before.Commit) {
			all = append(all, Deployed{m.Name, findDeployedCommit(m.Record)})
		}
	}
	return all
}

// RefuseOvertaken refuses a run if a result of ListDeployedSince is newer than its files. Pipelines that wait for the
// lock get it in any order.
func RefuseOvertaken(since []Deployed, heads OlderHeads) error {
	for _, d := range since {
		if head, isOlder := heads[d.Commit]; isOlder {
			return host.Unwritten(host.Refuse("%s. Its run succeeded while this one waited\n"+
				"To deploy the older commit on purpose, run the command again", d.describe(head)))
		}
	}
	return nil
}

func (d Deployed) describe(head git.Head) string {
	text := fmt.Sprintf("manifest %s: commit %.*s of the files is older than the deployed commit %.*s",
		d.Manifest, shortCommitDigits, head.Hash, shortCommitDigits, d.Commit.Hash)
	if head.IsByTime {
		text += ". Only their times were compared, since this clone lacks the history between them: fetch all branches completely"
	}
	return text
}

// findDeployedCommit returns the commit that the objects of a record come from. Its hash is empty if that is unknown.
func findDeployedCommit(rec *state.Record) git.Commit {
	last := rec.LastRun.Effective()
	if last.Commit == "" || last.Result == state.ResultUndone {
		return git.Commit{Hash: rec.GitCommitHash}
	}
	return git.Commit{Hash: last.Commit, Time: last.CommitTime}
}
