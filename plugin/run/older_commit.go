package run

import (
	"context"
	"fmt"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// shortCommitDigits is the length of a commit in messages.
const shortCommitDigits = 12

// warnAboutOlderCommit warns if the plan changes a manifest back to the files of an older commit.
func (p *Planned) warnAboutOlderCommit(ctx context.Context) {
	known := map[git.Commit]string{}
	for _, m := range p.Plan.Manifests {
		if m.Record == nil || !p.hasChanges(m.Name) {
			continue
		}
		deployed := findDeployedCommit(m.Record)
		if _, isKnown := known[deployed]; !isKnown {
			known[deployed] = p.describeOlderHead(ctx, deployed)
		}
		if known[deployed] != "" {
			p.Plan.Findings.Add(plan.Caution(plan.TypeOlderCommit, "manifest %s: %s. Applying the files undoes the newer changes",
				m.Name, known[deployed]).In(m.Name))
		}
	}
}

// refuseOvertaken refuses a run if one of a newer commit has succeeded since its first plan. Pipelines that wait for
// the lock get it in any order.
func (p *Planned) refuseOvertaken(ctx context.Context, first *Planned) error {
	for _, m := range p.Plan.Manifests {
		if m.Record == nil || first.records[m.Name] == nil {
			continue
		}
		before := first.records[m.Name].LastRun.Effective()
		now := m.Record.LastRun.Effective()
		hasSucceeded := now.Result == state.ResultDone || now.Result == state.ResultPartial
		if !hasSucceeded || (now.Result == before.Result && now.Commit == before.Commit) {
			continue
		}
		text := p.describeOlderHead(ctx, findDeployedCommit(m.Record))
		if text != "" {
			return host.Refuse("manifest %s: %s. Its run succeeded while this one waited\n"+
				"nothing was written. To deploy the older commit on purpose, run the command again", m.Name, text)
		}
	}
	return nil
}

// findDeployedCommit returns the commit that the objects of a record come from. Its hash is empty if that is unknown.
func findDeployedCommit(rec *state.Record) git.Commit {
	last := rec.LastRun.Effective()
	if last.Commit == "" || last.Result == state.ResultUndone {
		return git.Commit{Hash: rec.GitCommitHash}
	}
	return git.Commit{Hash: last.Commit, Time: last.CommitTime}
}

// describeOlderHead names both commits if the files are older than the deployed one. Otherwise it returns "".
func (p *Planned) describeOlderHead(ctx context.Context, deployed git.Commit) string {
	if deployed.Hash == "" {
		return ""
	}
	head, isOlder, err := git.FindOlderHead(ctx, listInputs(p.loaded.File, p.files.results), deployed)
	if err != nil {
		klog.V(2).InfoS("the order of the commits is unknown", "error", err)
	}
	if !isOlder {
		return ""
	}
	return fmt.Sprintf("commit %.*s of the files is older than the deployed commit %.*s",
		shortCommitDigits, head.Hash, shortCommitDigits, deployed.Hash)
}
