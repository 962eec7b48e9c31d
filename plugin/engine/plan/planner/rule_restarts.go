package planner

import (
	"context"
	"slices"
	"strconv"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// countRestarts keeps the live count of restarts, since its removal would restart the Pods. A planned restart changes it.
func countRestarts(_ context.Context, s *subject) (d objectDecision, _ error) {
	if !plan.SupportsRestarts(s.Ref) {
		return nil, nil
	}
	path := restartsPath(s)
	if live := fields.Lookup(s.comparison.live, path); live.OK {
		kept := []fields.Edit{{Path: path, To: live}}
		d = append(d, edit(kept, kept))
	}
	if s.Restart.Count == nil {
		return d, nil
	}
	planned := fields.Edit{Path: path}
	if *s.Restart.Count > 0 {
		planned.To = fields.Some(strconv.Itoa(*s.Restart.Count))
	}
	return append(d, edit([]fields.Edit{planned}, nil)), nil
}

func restartsPath(s *subject) fieldpath.Path {
	return fields.Path(slices.Concat(kinds.TemplatePath(s.Ref), []string{"metadata", "annotations", plan.RestartsAnnotation}))
}

// readRestarts returns the count of restarts in a Pod or a Pod template. Any other text counts as 0.
func readRestarts(pod map[string]any) int {
	count, err := strconv.Atoi(fields.TextAt(pod, "metadata", "annotations", plan.RestartsAnnotation))
	if err != nil {
		return 0
	}
	return max(count, 0)
}
