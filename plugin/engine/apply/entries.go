package apply

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/outdated"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// entryBuilder reads and builds the entries of records. It changes nothing, so attempts may use it.
type entryBuilder struct {
	exec *Executor
	// records are from before the run, by manifest. A new manifest has nil.
	records map[string]*state.Record
}

func newEntryBuilder(e *Executor, p *plan.Plan) entryBuilder {
	b := entryBuilder{exec: e, records: map[string]*state.Record{}}
	for _, m := range p.Manifests {
		b.records[m.Name] = m.Record
	}
	return b
}

// findEntry returns an object's entry in the record of a manifest.
func (b entryBuilder) findEntry(manifest string, ref object.Ref) (state.Entry, bool) {
	rec := b.records[manifest]
	if rec != nil {
		return rec.Find(ref)
	}
	return state.Entry{}, false
}

func (b entryBuilder) newCandidate(o *plan.Object) prune.Candidate {
	c := prune.Candidate{Ref: o.Ref, UID: o.UID, Live: o.Live, Entry: prune.Entry{Manifest: o.Manifest, Marks: o.Ownership.Marks}}
	rec := b.records[o.Manifest]
	if rec != nil {
		c.Entry.Label = rec.ApplySetID()
	}
	return c
}

func (b entryBuilder) proof(o *plan.Object, live map[string]any) string {
	if b.exec.Planner == nil {
		return ""
	}
	return b.exec.Planner.Proof(o, live)
}

// newWrittenEntry builds the record's entry for an object that was written.
func (b entryBuilder) newWrittenEntry(o *plan.Object, answer *unstructured.Unstructured, created bool) *state.Entry {
	e := b.newEntry(o, answer.Object)
	if e != nil && b.exec.Planner != nil {
		e.Admitted = b.exec.Planner.Admitted(o, answer.Object, created)
	}
	return e
}

// newEntry builds the record's entry for a live object; nil if the manifest isn't recorded. An entry
// without a hash counts as an apply with an unknown outcome.
func (b entryBuilder) newEntry(o *plan.Object, live map[string]any) *state.Entry {
	if b.exec.Sessions[o.Manifest] == nil {
		return nil
	}
	u := unstructured.Unstructured{Object: live}
	e := &state.Entry{
		Key:             o.Key,
		ContentHash:     o.ContentHash,
		UID:             string(u.GetUID()),
		ResourceVersion: u.GetResourceVersion(),
		InputKey:        b.proof(o, live),
		Admitted:        o.Past.Admitted,
		JobEnd:          findJobEnd(o, &u),
		KeyChanges:      b.listKeyChanges(o, live),
	}
	if e.ContentHash == "" {
		e.ContentHash, _ = b.exec.Hasher.Content(o.Desired.Body)
	}
	if body, err := b.exec.Hasher.Keyed(compare.WithoutHistory(o.Desired.Body)); err == nil {
		e.Body = body
		e.Outlines = b.exec.Hasher.Outlines(o.Desired.Body)
		e.Hidden = b.exec.Hasher.Hidden(o.Desired.Body)
	}
	return e
}

// listKeyChanges returns the recorded changes of a ConfigMap or Secret, with those of this write.
func (b entryBuilder) listKeyChanges(o *plan.Object, written map[string]any) state.KeyChanges {
	if !view.IsSetting(o.Ref) {
		return nil
	}
	write := outdated.DescribeWrite(b.records[o.Manifest], b.exec.Hasher, o, written)
	if o.Live == nil {
		return write.Recorded
	}
	return write.Recorded.With(slices.Concat(write.Unrecorded, write.Own))
}
