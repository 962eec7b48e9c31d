package planner

import (
	"context"
	"errors"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// markUnverified handles a dry-run that says nothing about the object.
func markUnverified(_ context.Context, s *subject) error {
	c := s.comparison
	switch {
	case c.dryRunErr == nil:
	case errors.Is(c.dryRunErr, errDryRunDeferred):
		markDeferred(s)
	case needsNewDefinition(s, c.dryRunErr):
		s.DryRun.Unverified = "the server can't check it before this run has updated its CustomResourceDefinition"
		s.awaitDefinition()
		s.Request.Status = c.changedStatus()
		c.dryRunErr = nil
	default:
		s.DryRun.Unverified = whyUnanswered(s, c.dryRunErr)
		if s.DryRun.Unverified != "" {
			c.dryRunErr = nil
		}
	}
	return nil
}

// awaitDefinition makes the run repeat the dry run after it has written the definition of the object's kind.
func (s *subject) awaitDefinition() {
	definition := object.RefOf(s.definition.definition)
	s.Handover.Waits = []plan.Wait{{For: definition, Until: plan.UntilWritten, Purpose: plan.ForAdmission}}
}

// markDeferred lets the schema alone judge an update. blockRejected reports its faults.
func markDeferred(s *subject) {
	faults := findFaults(s)
	if len(faults) > 0 && faults[0].Certain {
		return
	}
	if s.served != nil {
		s.awaitDefinition()
	}
	s.DryRun.Unverified = s.whyDeferred
	s.Request.Status = s.comparison.changedStatus()
	s.comparison.dryRunErr = nil
}

// needsNewDefinition reports whether the object fits only the definition of its kind that the run
// applies before it, and not the present one. refusalErr is the answer to its dry run, which also
// shows this if the server hasn't published the present schema yet.
func needsNewDefinition(s *subject, refusalErr error) bool {
	fits := func(schema *openapi.Schema) bool {
		return len(check.Fields(compare.WithoutStatus(s.Request.Send), schema, false)) == 0
	}
	undeclared := strings.Contains(refusalErr.Error(), "field not declared in schema")
	return s.definition != nil && (undeclared || !fits(s.schema)) && fits(s.schemaAtWrite())
}

// whyUnanswered returns the reason why the server can't judge a dry-run, or "" if it can.
func whyUnanswered(s *subject, err error) string {
	switch {
	case errors.Is(err, errDryRunSkipped):
		return err.Error()
	case apierror.IsDryRunUnsupported(err):
		return "a webhook of the kind doesn't support dry-run"
	case apierror.IsPermissionDenied(err):
		return "no permission for a dry-run: " + s.Scrub(err.Error())
	default:
		return ""
	}
}
