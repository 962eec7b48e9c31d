package prune

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// TakenOver keeps objects that another tool has taken over since we applied them. Each
// tool writes a mark on its objects, and managedFields name who wrote it.
type TakenOver struct {
	// Manager is our field manager. A mark that it wrote is from the files, or is the
	// label of a record.
	Manager string
}

// ownerMark is a label or an annotation that a tool uses to find its objects.
type ownerMark struct{ field, key, tool string }

func ownerMarks() []ownerMark {
	return []ownerMark{
		{"labels", state.PartOfLabel, "another ApplySet"},
		{"annotations", helm.ReleaseNameAnnotation, "Helm"},
		{"labels", "kapp.k14s.io/app", "kapp"},
		{"annotations", "argocd.argoproj.io/tracking-id", "Argo CD"},
		{"labels", "kustomize.toolkit.fluxcd.io/name", "Flux"},
		{"labels", "helm.toolkit.fluxcd.io/name", "Flux"},
	}
}

// Name is "taken-over".
func (TakenOver) Name() string { return "taken-over" }

// Keep looks for the mark of another tool.
func (f TakenOver) Keep(c Candidate) *Kept {
	tool, mark := f.Owner(c)
	if tool == "" {
		return nil
	}
	return Forget(fmt.Sprintf("belongs to %s now (%s): it is kept and dropped from the record", tool, mark))
}

// Owner returns the other tool that has marked an object, and its mark. Both are empty if there is
// no such tool. The marks of the entry are those of our own release.
func (f TakenOver) Owner(c Candidate) (tool, mark string) {
	for _, m := range ownerMarks() {
		value, _, _ := unstructured.NestedString(c.Live, "metadata", m.field, m.key)
		isRecordedMark := (m.key == state.PartOfLabel && value == c.Entry.Label) || value == c.Entry.Marks[m.key]
		if value == "" || isRecordedMark || f.ownsMark(c.Live, m) {
			continue
		}
		return m.tool, m.key + ": " + value
	}
	return "", ""
}

// ownsMark reports whether our field manager owns a mark.
func (f TakenOver) ownsMark(live map[string]any, m ownerMark) bool {
	entries, _, _ := unstructured.NestedFieldNoCopy(live, "metadata", "managedFields")
	list, _ := entries.([]any)
	for _, item := range list {
		entry, _ := item.(map[string]any)
		if entry["manager"] != f.Manager {
			continue
		}
		_, owns, _ := unstructured.NestedFieldNoCopy(entry, "fieldsV1", "f:metadata", "f:"+m.field, "f:"+m.key)
		if owns {
			return true
		}
	}
	return false
}
