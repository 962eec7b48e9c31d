package planner

import (
	"context"
	"errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A schema is far larger than the objects of its kind. An object that is still as the last apply left it doesn't
// need one. The planner compares such an object without its schema, and starts again at the first doubt.

// errNeedsSchema ends a comparison without a schema.
var errNeedsSchema = errors.New("the comparison needs the schema")

func runWithSchemaIfNeeded(ctx context.Context, s *subject, stages []step) error {
	start := *s.Object
	findings := s.planFindings
	s.skipsSchema = s.schema == nil && mayNeedNoSchema(s)
	err := runSteps(ctx, s, stages)
	if !errors.Is(err, errNeedsSchema) {
		return err
	}
	s.skipsSchema = false
	*s.Object = start
	s.planFindings = findings
	return runSteps(ctx, s, stages)
}

// mayNeedNoSchema reports whether the record has the desired content of a built-in object.
func mayNeedNoSchema(s *subject) bool {
	p := s.planner
	needsAllFields := !p.RuleList.procedure.canSkipSchema() || p.Explain || p.WriteUnchanged
	isRecordedAsDesired := s.recorded && s.ContentHash != "" && s.entry.ContentHash == s.ContentHash
	return isRecordedAsDesired && !needsAllFields && kinds.IsBuiltIn(s.Ref.Group) && len(s.entry.Admitted) == 0
}

// hasNoOtherManager ignores the controllers that write the status.
func hasNoOtherManager(own compare.Ownership) bool {
	entries := slice.Reject(own.Entries, func(e compare.Owner) bool { return e.Author.Subresource == "status" })
	return len(entries) == 1 && own.IsOurs(entries[0].Author)
}

// checkNoSchemaNeeded is the step after the local comparison. The owned fields show which maps and lists are atomic,
// so a key that a killed run has added to a selector is noticed.
func checkNoSchemaNeeded(_ context.Context, s *subject) error {
	if !s.skipsSchema {
		return nil
	}
	c := s.comparison
	c.local.Suspect = false // without a schema, every list with a default is suspect
	if c.mayDiffer() || len(c.ignored)+len(c.leftBecause) > 0 {
		return errNeedsSchema
	}
	isSame := true
	for p := range c.ownership.Owned().Leaves().All() { // this iterator panics if the loop ends early
		isSame = isSame && object.Equal(c.finder.Lookup(c.files, p).V, c.finder.Lookup(c.live, p).V)
	}
	if !isSame {
		return errNeedsSchema
	}
	return nil
}
