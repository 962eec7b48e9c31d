package planner

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// procedure is the way in which the predicted tool writes. A choice that needs no steps of its own is a field of Policy.
type procedure interface {
	// listStages returns the steps for an object that exists.
	listStages() []step
	// dryRunCreate returns the result of a dry-run creation.
	dryRunCreate(ctx context.Context, s *subject, body map[string]any) (*unstructured.Unstructured, error)
	// reviseVerdicts corrects the verdicts that follow from values and owners alone.
	reviseVerdicts(c *comparison, list []judgedFinding) []judgedFinding
	// explainConflict says why a field that other managers own refuses its object.
	explainConflict(managers string) string
	// complete adds what depends on all objects of a plan.
	complete(ctx context.Context, d *draft) error
}

// ownProcedure is the procedure of this tool.
type ownProcedure struct{}

func (p Policy) procedure() procedure {
	if p.otherProcedure != nil {
		return p.otherProcedure
	}
	return ownProcedure{}
}
