package planner

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/added"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
)

// findAdded finds the fields that people added to a recorded object.
func findAdded(_ context.Context, s *subject) (err error) {
	c := s.comparison
	if !s.recorded {
		return nil
	}
	s.Added, err = newAddedSearch(s, c.files, s.Live).Find()
	if err == nil && len(s.Added) > 0 {
		err = exemptFromTakeover(c, s.Added)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", s.Ref, err)
	}
	return nil
}

func newAddedSearch(s *subject, desired, live map[string]any) added.Search {
	p := s.planner.Policy
	return added.Search{
		Live:        live,
		Desired:     desired,
		Schema:      s.schema,
		Rules:       p.Rules,
		Manager:     p.FieldManager,
		RecordedUID: s.entry.UID,
	}
}

// mayHaveAdded reports whether a later run may find added fields in this version of the object.
// Such an object gets no proof, so that every run compares it.
func mayHaveAdded(s *subject, live map[string]any) bool {
	if !added.IsTouchedByHand(live, s.planner.Policy.Rules) {
		return false
	}
	found, err := newAddedSearch(s, compare.Normalize(s.Desired.Body), live).Find()
	return err != nil || len(found) > 0
}

// exemptFromTakeover moves the added fields of adopted managers to entries that aren't adopted. A
// takeover would leave them without an owner, and no later run could report them.
func exemptFromTakeover(c *comparison, list []plan.AddedField) error {
	paths := fieldpath.NewSet()
	for _, f := range list {
		if !c.finder.Lookup(c.applied, f.At).OK {
			paths = paths.Union(fieldpath.NewSet(f.Paths()...))
		}
	}
	own := &c.ownership
	for i, e := range own.Entries {
		rest := e.Fields.RecursiveDifference(paths)
		if !own.Adopted(e.Author) || rest.Equals(e.Fields) {
			continue
		}
		own.Entries[i].Fields = rest
		byHand, err := e.WithFields(e.Fields.Difference(rest))
		if err != nil {
			return err
		}
		byHand.Author.OnlyAdded = true
		own.Entries = append(own.Entries, byHand)
	}
	return nil
}

// findOverwrittenAdded finds the added fields that the write removes in any case. They are
// differences of the object. A port that replaced an applied one, or a field that left the files, is
// an ordinary difference.
func findOverwrittenAdded(_ context.Context, s *subject) error {
	c := s.comparison
	if len(s.Added) == 0 || !c.mayDiffer() {
		return nil
	}
	after := c.result
	if after == nil {
		after = newUpdate(s).Merge()
	}
	for i, f := range s.Added {
		s.Added[i].Overwritten = !c.finder.Lookup(after, f.At).OK
	}
	s.Added = slices.DeleteFunc(s.Added, func(f plan.AddedField) bool {
		return f.Overwritten && (compare.IsItem(f.At) || c.finder.Lookup(c.applied, f.At).OK)
	})
	return nil
}
