package run

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// finishDestroy deletes the records of a destroy that has succeeded. It ends the releases of the records that
// stay. runErr is that of the objects, or nil.
func (r *Run) finishDestroy(ctx context.Context, held locks, runErr error) error {
	if runErr == nil {
		runErr = r.deleteRecords(ctx, held)
	}
	ctx, cancel := host.NewCleanupContext(ctx)
	defer cancel()
	for _, m := range r.manifestsToLock() {
		session := held[m.Name]
		if r.hasEndedReleases(m, session) {
			session.EndReleases(judgeDestroy(r.outcome, m.Name))
			runErr = errors.Join(runErr, session.Save(ctx, false, state.Metadata{}))
		}
	}
	return runErr
}

func judgeDestroy(outcome apply.Result, manifest string) string {
	if outcome.Succeeded[manifest] {
		return state.ResultDone
	}
	return state.ResultFailed
}

// hasEndedReleases reports whether a destroy has only left objects that are protected, or that others use.
func (r *Run) hasEndedReleases(m plan.Manifest, session *state.Session) bool {
	p := r.planned.Plan
	isDeleted := slices.Contains(r.result.RemovedRecords, r.planned.targets[m.Name].Name)
	hasStarted := r.outcome.Succeeded[m.Name] || slices.ContainsFunc(r.outcome.Objects, func(o apply.ObjectResult) bool {
		return o.Manifest == m.Name && o.Written
	})
	if isDeleted || !hasStarted || !r.coversRecord(m) {
		return false
	}
	return !slices.ContainsFunc(session.Entries(), func(e state.Entry) bool {
		isInUse := slices.ContainsFunc(p.Leftover, func(l plan.Leftover) bool {
			return l.InUse && l.Ref() == e.Key.Ref()
		})
		return !isInUse && !prune.IsProtected(e.Key.Ref())
	})
}

// listOutliving returns the objects of a manifest that outlive its releases.
func listOutliving(leftover []plan.Leftover, manifest string) (refs []object.Ref) {
	for _, l := range leftover {
		if l.Outlives && l.Manifest == manifest {
			refs = append(refs, l.Ref())
		}
	}
	return refs
}

// keepsPreview reports whether a record must stay for its Namespace. Otherwise no command would list the preview
// any more. Without the tazuna.yaml, any environment may be a preview.
func (r *Run) keepsPreview(manifest string, leftover []plan.Leftover) bool {
	t := r.planned.targets[manifest]
	file := r.planned.loaded.File
	mayBePreview := t.Qualifier != "" && !t.IsInstallation && (file.IsPreview(t.Qualifier) || !file.DescribesProject)
	return mayBePreview &&
		slices.ContainsFunc(listOutliving(leftover, manifest), func(ref object.Ref) bool { return ref.Kind == kinds.Namespace.Kind })
}

// forgetOutliving empties a record that only has objects that outlive its releases. It reports whether the record
// has no other objects.
func (r *Run) forgetOutliving(manifest string, session *state.Session, leftover []plan.Leftover) (hasNoOthers bool) {
	outliving := listOutliving(leftover, manifest)
	entries := session.Entries()
	if slices.ContainsFunc(entries, func(e state.Entry) bool { return !slices.Contains(outliving, e.Key.Ref()) }) {
		return false
	}
	if !r.keepsPreview(manifest, leftover) {
		for _, e := range entries {
			session.Removed(e.Key)
		}
	}
	return true
}

// noteOutliving names the objects that stay after their releases have ended.
func (r *Run) noteOutliving(leftover []plan.Leftover) {
	for _, m := range r.planned.Plan.Manifests {
		refs := listOutliving(leftover, m.Name)
		if len(refs) == 0 {
			continue
		}
		advice := "A later installation uses them"
		if r.keepsPreview(m.Name, leftover) {
			advice = "The record stays for the Namespace, until you run destroy with --prune-protected"
		}
		r.result.AddNote("manifest %s leaves these objects in the cluster: %s. %s",
			m.Name, wording.List(refs, maxRefusals), advice)
	}
}
