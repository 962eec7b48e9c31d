package apply

import (
	"errors"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// write applies one object. If the object has changed since the plan, it is planned again first.
func (a attempt) write() attemptReport {
	rep := attemptReport{planned: a.planned, step: a.step}
	dying := readiness.UnwantedDeletion(a.planned.Live)
	if dying != "" && a.step == stepWrite {
		rep.done = doneFailed
		rep.reason = dying
		return rep
	}
	if err := a.deleteOrphans(); err != nil {
		return a.reportFailure(rep, err)
	}
	if err := a.resolveMapping(&rep); err != nil {
		return a.reportFailure(rep, err)
	}
	for again := 0; ; again++ {
		answer, err := a.sendApply(rep.planned)
		if err == nil {
			return a.finishWrite(rep, answer)
		}
		rep.mayBeWritten = rep.mayBeWritten || cluster.MayBeWritten(err)
		if !a.isOutdated(rep.planned, err) {
			return a.reportFailure(rep, err)
		}
		if again == maxReplans {
			rep.done = doneFailed
			rep.err = err
			rep.reason = "other users or controllers kept changing the object while it was being applied"
			return rep
		}
		seen := rep.planned.ResourceVersion
		if stop := a.replan(&rep, err); stop {
			return rep
		}
		if isFieldConflict(err) && seen != "" && rep.planned.ResourceVersion == seen {
			return a.reportFailure(rep, err) // the object hasn't changed, so another attempt can't help
		}
	}
}

// sendApply sends the planned request.
func (a attempt) sendApply(o *plan.Object) (*unstructured.Unstructured, error) {
	creates := a.mustCreate(o)
	if o.Request.Patch != nil && !creates {
		return a.patch(o)
	}
	body := o.Request.Send
	if !creates {
		version, err := a.requiredVersion(o)
		if err != nil {
			return nil, err
		}
		body = withPreconditions(o.Request.Send, string(o.UID), version)
	}
	if o.Mapping.SupportsOnlyPut() {
		return a.put(o, body, creates)
	}
	options := cluster.ApplyOptions{
		Force:      o.Request.Force && !creates,
		Manager:    a.exec.Policy.FieldManager,
		Validation: a.exec.Policy.Validation,
	}
	if creates && o.Request.HasRepeats {
		return a.exec.Client.Create(a.requests, o.Mapping, body, cluster.WriteOptions{Manager: takeover.PatchManager})
	}
	if creates {
		return a.create(o, options)
	}
	return a.exec.Client.Apply(a.requests, o.Mapping, body, options)
}

// put writes an object of a kind that supports no patch.
func (a attempt) put(o *plan.Object, body map[string]any, creates bool) (*unstructured.Unstructured, error) {
	options := cluster.WriteOptions{Manager: a.exec.Policy.FieldManager, Validation: a.exec.Policy.Validation}
	if creates {
		return a.exec.Client.Create(a.requests, o.Mapping, body, options)
	}
	return a.exec.Client.Update(a.requests, o.Mapping, body, options)
}

// mustCreate reports whether the request must create the object.
func (a attempt) mustCreate(o *plan.Object) bool {
	return o.Op == plan.OpCreate || a.step == stepCreate
}

// withPreconditions returns a copy of the body with the uid and resourceVersion that the live
// object must have. Without the uid, the write would recreate a deleted object.
func withPreconditions(body map[string]any, uid, version string) map[string]any {
	body = maps.Clone(body)
	meta, _ := body["metadata"].(map[string]any)
	meta = maps.Clone(meta)
	if meta == nil {
		meta = map[string]any{}
	}
	meta["resourceVersion"] = version
	if uid != "" {
		meta["uid"] = uid
	}
	body["metadata"] = meta
	return body
}

// finishWrite completes a write: it writes the status if there is one, and builds the record's entry.
func (a attempt) finishWrite(rep attemptReport, answer *unstructured.Unstructured) attemptReport {
	rep.done = doneWritten
	rep.answer = answer
	if a.mustCreate(rep.planned) {
		rep.notes = append(rep.notes, foundNote(answer, a.exec.Policy.FieldManager)...)
	}
	if rep.planned.Request.Status != nil {
		a.patchStatus(&rep)
	}
	rep.entry = a.entries.newWrittenEntry(rep.planned, rep.answer, a.mustCreate(rep.planned))
	return rep
}

// foundNote returns a note if a create found an existing object and merged with it without a
// conflict. It detects this case by other field managers, which a new object wouldn't have.
func foundNote(answer *unstructured.Unstructured, ours string) []string {
	var others []string
	// GetManagedFields would encode all field sets again, for every created object.
	field, _, _ := unstructured.NestedFieldNoCopy(answer.Object, "metadata", "managedFields")
	entries, _ := field.([]any)
	for _, item := range entries {
		entry, _ := item.(map[string]any)
		manager, _ := entry["manager"].(string)
		subresource, _ := entry["subresource"].(string)
		own := entry["operation"] == string(metav1.ManagedFieldsOperationApply) && (ours == "" || manager == ours)
		if subresource == "" && !own && !slices.Contains(others, manager) {
			others = append(others, manager)
		}
	}
	if len(others) == 0 {
		return nil
	}
	return []string{"another user or a controller created the object after the plan was made (" + strings.Join(others, ", ") + "); the fields don't conflict and were merged"}
}

// reportFailure reports a failed request.
func (a attempt) reportFailure(rep attemptReport, err error) attemptReport {
	rep.err = err
	rep.reason = a.explainOwnershipError(rep.planned, err)
	if errors.Is(err, errStopped) {
		return reportCancelled(rep)
	}
	switch a.classify(rep.planned, err) {
	case failureTemporary:
		rep.done = doneTemporary
	case failureConflict:
		rep.done = doneRefused
	default:
		rep.done = doneFailed
	}
	return rep
}

// reportCancelled reports a request that was cancelled because the run stops. The server may have
// performed a write even though its answer is missing.
func reportCancelled(rep attemptReport) attemptReport {
	var unknown *cluster.ErrOutcomeUnknown
	if !errors.As(rep.err, &unknown) {
		rep.done = doneStopped
		return rep
	}
	rep.done = doneFailed
	rep.reason = "no response before the end of the run; the write may still have succeeded"
	return rep
}
