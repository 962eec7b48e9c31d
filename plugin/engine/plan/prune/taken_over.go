package prune

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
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
type ownerMark struct {
	field, key, tool string
	// isSynced is set for Flux and Argo CD, which write the mark again for as long as they manage the object.
	isSynced bool
	// namespaceKey completes key, and proves nothing by itself. It may be empty.
	namespaceKey string
}

func ownerMarks() []ownerMark {
	const kustomize = "kustomize.toolkit.fluxcd.io/"
	return []ownerMark{
		{field: "labels", key: state.PartOfLabel, tool: "another ApplySet"},
		{field: "annotations", key: helm.ReleaseNameAnnotation, tool: "Helm"},
		{field: "labels", key: "kapp.k14s.io/app", tool: "kapp"},
		{field: "annotations", key: kinds.ArgoTrackingAnnotation, tool: "Argo CD", isSynced: true},
		{field: "labels", key: kinds.ArgoTrackingLabel, tool: "Argo CD", isSynced: true},
		{field: "labels", key: kustomize + "name", tool: "Flux", isSynced: true, namespaceKey: kustomize + "namespace"},
		{field: "labels", key: helm.FluxNameLabel, tool: "Flux", isSynced: true, namespaceKey: helm.FluxNamespaceLabel},
	}
}

// ListTrackingMarks returns the paths of the marks of Flux and Argo CD, which --adopt removes.
func ListTrackingMarks() (paths []fieldpath.Path) {
	for _, m := range ownerMarks() {
		if m.isSynced {
			paths = append(paths, fieldpath.MakePathOrDie("metadata", m.field, m.key))
		}
		if m.namespaceKey != "" {
			paths = append(paths, fieldpath.MakePathOrDie("metadata", m.field, m.namespaceKey))
		}
	}
	return paths
}

// Name is "taken-over".
func (TakenOver) Name() string { return "taken-over" }

// Keep looks for the mark of another tool.
func (f TakenOver) Keep(c Candidate) *Kept {
	m, mark := f.findMark(c)
	if mark == "" {
		return nil
	}
	kept := Forget(fmt.Sprintf("belongs to %s now (%s): it is kept and dropped from the record", m.tool, mark))
	if m.isSynced {
		kept.Advice = "If you have left " + m.tool + ", first run apply --adopt with files that have the object, " +
			"which removes that mark. Or use kubectl delete"
	}
	return kept
}

// Owner returns the other tool that has marked an object, and its mark. Both are empty if there is
// no such tool. The marks of the entry are those of our own release.
func (f TakenOver) Owner(c Candidate) (tool, mark string) {
	m, mark := f.findMark(c)
	return m.tool, mark
}

// findMark also returns the key of the mark with its value.
func (f TakenOver) findMark(c Candidate) (found ownerMark, text string) {
	for _, m := range ownerMarks() {
		value, _, _ := unstructured.NestedString(c.Live, "metadata", m.field, m.key)
		isRecordedMark := (m.key == state.PartOfLabel && value == c.Entry.Label) || value == c.Entry.Marks[m.key]
		if value == "" || isRecordedMark || f.ownsMark(c.Live, m) {
			continue
		}
		return m, m.key + ": " + value
	}
	return ownerMark{}, ""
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
