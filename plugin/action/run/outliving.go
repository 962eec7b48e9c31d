package run

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// ListOutliving returns the objects of a manifest that outlive its releases.
func ListOutliving(leftover []plan.Leftover, manifest string) (refs []object.Ref) {
	for _, l := range leftover {
		if l.Outlives && l.Manifest == manifest {
			refs = append(refs, l.Ref())
		}
	}
	return refs
}

// keepsPreview reports whether a record must stay for its Namespace. Otherwise no command would list the preview
// any more. Without the tazuna.yaml, any environment may be a preview.
func (conn *connection) keepsPreview(manifest string, leftover []plan.Leftover) bool {
	t := conn.targets[manifest]
	file := conn.loaded.File
	mayBePreview := t.Qualifier != "" && !t.IsInstallation && (file.IsPreview(t.Qualifier) || !file.DescribesProject)
	return mayBePreview &&
		slices.ContainsFunc(ListOutliving(leftover, manifest), func(ref object.Ref) bool { return ref.Kind == kinds.Namespace.Kind })
}

// forgetOutliving empties a record that only has objects that outlive its releases. It reports whether the record
// has no other objects.
func (conn *connection) forgetOutliving(
	manifest string, session *state.Session, leftover []plan.Leftover,
) (hasNoOthers bool) {
	outliving := ListOutliving(leftover, manifest)
	entries := session.Entries()
	if slices.ContainsFunc(entries, func(e state.Entry) bool { return !slices.Contains(outliving, e.Key.Ref()) }) {
		return false
	}
	if !conn.keepsPreview(manifest, leftover) {
		for _, e := range entries {
			session.Removed(e.Key)
		}
	}
	return true
}

// noteOutliving names the objects that stay after their releases have ended.
func (compared *objectPlan) noteOutliving(leftover []plan.Leftover, remarks *plan.Findings) {
	for _, m := range compared.Plan.Manifests {
		refs := ListOutliving(leftover, m.Name)
		if len(refs) == 0 {
			continue
		}
		advice := "A later installation uses them"
		if compared.conn.keepsPreview(m.Name, leftover) {
			advice = "The record stays for the Namespace, until you run destroy with --prune-protected"
			if compared.result.Planner.PruneProtected {
				advice = "The record stays for the Namespace: resolve the reason above, and run destroy again"
			}
		}
		remarks.Add(plan.Note(plan.TypeDeletion, "manifest %s leaves these objects in the cluster: %s. %s",
			m.Name, wording.List(refs, maxRefusals), advice).In(m.Name).About(refs...))
	}
}
