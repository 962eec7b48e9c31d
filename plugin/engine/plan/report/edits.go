package report

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Edits are the changes in the cluster that --fail-on drift and --fail-on added look for.
type Edits struct {
	// Overwritten are the objects whose changes a run undoes.
	Overwritten []object.Ref
	// Added counts the fields that people have added, and that a run keeps.
	Added int
	// These lists are empty for a report.
	ManifestsWithOverwritten, ManifestsWithAdded []string
}

// ListEdits returns the Edits of a report.
func (r *Plan) ListEdits() Edits {
	edits := Edits{Added: len(slice.Filter(r.Added, func(f AddedField) bool { return !f.Removed }))}
	for _, o := range r.Objects {
		change := plan.DriftCheck{
			Ref:         object.Ref{Kind: o.Kind, Namespace: o.Namespace, Name: o.Name},
			Op:          o.Op,
			IsMissing:   o.Missing,
			Differences: o.Differences,
		}
		if o.Predecessor != nil {
			change.Predecessor = o.Predecessor.Name
		}
		if ref, found := change.FindOverwritten(); found {
			edits.Overwritten = append(edits.Overwritten, ref)
		}
	}
	return edits
}

// ListEdits returns the Edits of a plan, without the time for masking its objects.
func ListEdits(p *plan.Plan) (edits Edits) {
	withOverwritten := sets.New[string]()
	withAdded := sets.New[string]()
	for _, o := range p.Objects {
		change := plan.DriftCheck{Ref: o.Ref, Op: o.Op, IsMissing: o.Past.Missing, Differences: o.ListAllDifferences()}
		if o.Predecessor != nil {
			change.Predecessor = o.Predecessor.Ref.Name
		}
		if ref, found := change.FindOverwritten(); found {
			edits.Overwritten = append(edits.Overwritten, ref)
			withOverwritten.Insert(o.Manifest)
		}
		for _, f := range o.Added {
			if !f.Overwritten && !o.Removes(f) {
				edits.Added++
				withAdded.Insert(o.Manifest)
			}
		}
	}
	edits.ManifestsWithOverwritten = sets.List(withOverwritten.Delete(""))
	edits.ManifestsWithAdded = sets.List(withAdded.Delete(""))
	return edits
}
