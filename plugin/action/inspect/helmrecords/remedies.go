package helmrecords

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// SuggestRemedies returns Helm's commands for a release. A rollback to the current revision applies it again.
func (s *Source) SuggestRemedies(rec *state.Record) facts.Remedies {
	remedies := facts.Remedies{ForAdded: "kubectl edit", ForMissing: "run helm upgrade --install again, with the chart and its values"}
	built := s.returned[rec.Address()]
	if built.release != nil && built.release.Controller != "" { // a command of Helm could start a second copy
		remedies.ForMissing = "let " + built.release.Controller + " apply the release again"
		if rec.LastRun.Result != state.ResultDone {
			remedies.ForRun = "Repair the release through its owner, " + built.release.Controller
		}
		return remedies
	}
	good := built.lastGood
	if good == 0 && built.rollbackRisk == "" {
		remedies.ForRun = "No revision has succeeded. Helm's report: " + s.newCommand("status", rec)
		return remedies
	}
	if built.rollbackRisk != "" {
		remedies.ForRun = built.rollbackRisk + ". Its revisions: " + s.newCommand("history", rec)
		return remedies
	}
	rollback := s.newCommand("rollback", rec, strconv.Itoa(good))
	remedies.ForMissing = fmt.Sprintf("apply revision %d again: %s", good, rollback)
	leads := map[string]string{state.ResultRunning: "If Helm no longer runs: ", state.ResultFailed: "To roll back: "}
	if lead := leads[rec.LastRun.Result]; lead != "" {
		remedies.ForRun = lead + rollback
		remedies.RollbackTo = good
		remedies.RollbackLead = lead
	}
	return remedies
}

// findRollbackRisk says why the last revision that has succeeded may be unsafe to roll back to, or returns "".
// releases has that revision and the later ones, the newest first.
func findRollbackRisk(releases []storage.Release) string {
	last := len(releases) - 1
	leavesIt := func(r storage.Release) bool { return r.IsRollback() && !haveSameObjects(r, releases[last]) }
	switch {
	case releases[0].Status == "uninstalling":
		return "Helm is uninstalling the release, or was stopped during that"
	case slices.ContainsFunc(releases[:last], leavesIt):
		return fmt.Sprintf("A rollback hasn't finished, so revision %d may be broken too", releases[last].Revision)
	case releases[last].WasUninstalled():
		return "No revision has succeeded since the release was uninstalled"
	}
	return ""
}

func haveSameObjects(a, b storage.Release) bool {
	return slices.EqualFunc(a.Objects, b.Objects, func(a, b object.Object) bool { return object.Equal(a.Body, b.Body) })
}

// SuggestRollback returns Helm's command, which always deletes newer objects.
func (s *Source) SuggestRollback(_ context.Context, rec *state.Record, revision int, _ []object.Ref) (string, error) {
	built := s.returned[rec.Address()]
	switch {
	case built.rollbackRisk != "" && revision >= built.lastGood:
		return "", nil
	case built.release != nil && built.release.Controller != "":
		return fmt.Sprintf("return to revision %d through the release's owner, %s", revision, built.release.Controller), nil
	}
	return s.newCommand("rollback", rec, strconv.Itoa(revision)), nil
}

func (s *Source) newCommand(verb string, rec *state.Record, arguments ...string) string {
	arguments = slices.Concat([]string{verb, rec.Manifest}, arguments, []string{"-n", rec.Qualifier})
	return s.Host.Commands(host.Defaults{}).Helm(arguments...)
}
