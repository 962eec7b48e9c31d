package run

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// warnAboutRolledBackFiles warns if the plan applies the files again that a rollback has undone. It only
// reads the history of a changed manifest whose last run may be that rollback.
func (p *Planned) warnAboutRolledBackFiles(ctx context.Context) {
	for _, m := range p.Plan.Manifests {
		differs := func(o *plan.Object) bool { return o.Manifest == m.Name && o.Op != plan.OpNone }
		if m.Record == nil || !slices.ContainsFunc(p.Plan.Objects, differs) ||
			m.Record.LastRun.Operation != OperationRollback {
			continue
		}
		past, err := p.lookup.ReadHistory(ctx, m.Record)
		if err != nil {
			klog.V(2).InfoS("the history can't be read", "manifest", m.Name, "error", err)
			continue
		}
		timeline := rollback.Timeline(past.Revisions)
		if undone, ok := timeline.FindRolledBack(p.filesDigest(m.Name)); ok {
			p.Plan.Warnings = append(p.Plan.Warnings, fmt.Sprintf(
				"manifest %s: the files are those of revision %d, which was rolled back to revision %d. Applying them undoes the rollback",
				m.Name, undone.Number, timeline.Current().RollbackTo))
		}
	}
}

// readUndoneAhead starts the reads of warnAboutRolledBackFiles for the files that differ from their record.
func (p *Prepared) readUndoneAhead(ctx context.Context) {
	for _, r := range p.results {
		rec := p.records[r.Manifest]
		if rec == nil || rec.LastRun.Operation != OperationRollback || !p.loaded.Selected[r.Manifest] {
			continue
		}
		changes, err := state.Diff(rec, r.Objects, p.hasher)
		if err == nil && len(changes) > 0 {
			go p.lookup.ReadHistory(ctx, rec) //nolint:errcheck // the next call returns it
		}
	}
}

// readHistory returns the revisions of a record. It has none if they can't be read,
// because they only serve an advice.
func (p *Planned) readHistory(ctx context.Context, rec *state.Record) *history.History {
	past, err := history.Read(ctx, p.store, rec, p.hasher)
	if err != nil {
		klog.V(2).InfoS("the history can't be read", "manifest", rec.Manifest, "error", err)
		return &history.History{}
	}
	return past
}

// findManifestsToRollBack returns the manifests of a failed apply that have a good revision to return to.
func (r *Run) findManifestsToRollBack(ctx context.Context) (names []string) {
	if r.options.Plan.Destroys || r.destination != nil || r.options.Atomic {
		return nil
	}
	for _, m := range r.planned.Plan.Manifests {
		past := &history.History{}
		written := r.histories[m.Name]
		if written != nil {
			past = written.History()
		} else if r.Obstacle() == nil && r.planned.Plan.HasUnready() && lastRunFailed(m) {
			past = r.planned.readHistory(ctx, m.Record) // the run has only waited again
		}
		if rollback.Timeline(past.Revisions).CanUndoFailure(past.HasRun) {
			names = append(names, m.Name)
		}
	}
	return names
}

func lastRunFailed(m plan.Manifest) bool {
	return m.Record != nil && m.Record.LastRun.Result == state.ResultFailed
}

// findRetryFlags returns the flags with which a refused rollback gets as far as it can.
func (r *Run) findRetryFlags() string {
	p := r.planned
	user := r.options.Plan
	secrets := p.restoration.AdviseOnSecrets(p.Plan)
	isRefused := func(ref object.Ref) bool { return p.restoration.Refused[ref] != "" }
	staysWithCurrent := r.back.KeepSecrets && !slices.ContainsFunc(secrets.Restorable, isRefused) // the earlier values may be revoked
	flags := map[string]bool{
		"--interrupt":               r.options.Interrupts,
		string(plan.Adopt):          user.AdoptApplied,
		"--prune":                   user.Prune,
		string(plan.ForceConflicts): user.ForceConflicts,
		string(plan.Recreate):       user.Recreate,
		"--restore-secrets":         r.back.RestoreSecrets || (len(secrets.Restorable) > 0 && !staysWithCurrent),
		"--keep-current-secrets":    len(secrets.Kept) > 0 || staysWithCurrent,
	}
	var wanted, impossible []string
	for _, o := range p.Plan.Objects {
		name := o.Ref.Kind + "/" + o.Ref.Name
		if !o.IsRemovedFromFiles() { // a held-back deletion turns --prune off, since the filter below only omits desired objects
			o = o.FindObstacle()
		}
		switch {
		case o.IsRemovedFromFiles():
			flags["--prune"] = flags["--prune"] && !o.Op.IsRefusal() && r.options.Apply.MaxPrune == prune.Limit{}
		case o.Remedy == plan.ForceConflicts, o.Remedy == plan.Recreate, o.Remedy == plan.Adopt, o.Remedy == plan.Prune: // the other remedies lose data
			flags[string(o.Remedy)] = true
		case slices.Contains(secrets.Restorable, o.Ref):
		case o.Op.IsRefusal() || o.Op == plan.OpError:
			impossible = append(impossible, name)
			continue
		}
		wanted = append(wanted, name)
	}
	text := fmt.Sprintf(" --to %d", r.destination.Number)
	for _, flag := range slices.Sorted(maps.Keys(flags)) {
		if flags[flag] {
			text += " " + flag
		}
	}
	switch {
	case len(p.Plan.Omitted) > 0 && len(wanted) > 0: // the user's selection stays
		text += formatFilter(`{"or":[{"newResource":{"kindNames":%[1]s}},{"existingResource":{"kindNames":%[1]s}}]}`, wanted)
	case len(impossible) > 0:
		text += formatFilter(`{"not":{"newResource":{"kindNames":%s}}}`, impossible)
	}
	return text
}

func formatFilter(format string, names []string) string {
	list, _ := json.Marshal(names) // strings always encode
	return " --diff-filter " + host.QuoteArgument(fmt.Sprintf(format, list))
}
