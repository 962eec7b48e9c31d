package releases

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// ConfinePreviewHooks returns the rule that refuses a hook of a preview that would replace the hook of another environment.
// No record lists hooks, so only a name that contains the preview's name shows that a live hook is its own.
func (s Set) ConfinePreviewHooks(preview string, bounds planner.PreviewBounds) planner.Rule {
	return func(ctx context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
		if len(bounds.Hosts) == 0 {
			return nil, nil
		}
		hooks := plan.IndexHooks(s.ListHookRuns(d.Plan))
		for _, ref := range slices.SortedFunc(maps.Keys(hooks), object.CompareRefs) {
			environment := bounds.Hosts[ref.Namespace]
			if environment == "" || ref.Namespace == bounds.Own {
				continue
			}
			live, err := d.Pods.Get(ctx, ref)
			if err != nil && !plan.IsUnserved(err) {
				return nil, fmt.Errorf("read the hook %s: %w", ref, err)
			}
			if live != nil && !strings.Contains(ref.Name, preview) {
				return nil, host.Refuse("the hook %s exists, and its namespace belongs to environment %s: add the preview's name to the hook's name, or %s",
					ref, environment, planner.PreviewAdvice)
			}
			decided = append(decided, planner.Remark(plan.Caution(plan.TypeHook,
				"%s: the preview runs this hook in the namespace of environment %s", ref, environment).About(ref)))
		}
		return decided, nil
	}
}
