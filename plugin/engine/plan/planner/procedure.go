package planner

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// procedure is the way in which the predicted tool writes.
type procedure interface {
	// listStages returns the steps for an object that exists.
	listStages(l *RuleList) []step
	// canSkipSchema reports whether the stages can find an object unchanged without its schema.
	canSkipSchema() bool
	// dryRunCreate returns the result of a dry-run creation.
	dryRunCreate(ctx context.Context, s *subject, body map[string]any) (*unstructured.Unstructured, error)
	// reviseVerdicts corrects the verdicts that follow from values and owners alone.
	reviseVerdicts(c *comparison, list []judgedFinding) []judgedFinding
	// explainConflict says why a field that other managers own refuses its object.
	explainConflict(managers string) string
	// complete adds what depends on all objects of a plan.
	complete(ctx context.Context, d *Draft) error
}

// ownProcedure is the procedure of this tool.
type ownProcedure struct {
	// predict finds the result of an update.
	predict step
}

func (ownProcedure) canSkipSchema() bool { return true }
