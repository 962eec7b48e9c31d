package plan

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"

// hasFinished reports whether a missing Job was applied with the desired content and has
// ttlSecondsAfterFinished. Recreating such a Job would run it again.
func (p Planner) hasFinished(w *candidate) bool {
	if !w.recorded || !readiness.CleansUp(w.out.Desired.Unstructured()) {
		return false
	}
	same, err := w.out.hasContent(p.Hasher, w.entry.ContentHash)
	return err == nil && same
}

// decideFinished plans no operation for a Job that was deleted after it finished.
func (o *Object) decideFinished() {
	o.Finished = true
	o.Notes = append(o.Notes, "the Job finished and was deleted (ttlSecondsAfterFinished); change it to run it again")
}
