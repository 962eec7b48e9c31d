package plan

import (
	"context"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

// dryRun returns the object as the server would store it after a forced server-side apply. A
// takeover uses a patch instead, because an apply wouldn't remove fields that the other tool still
// owns. A refused apply may be retried as a patch.
func (p Planner) dryRun(ctx context.Context, o *Object, e *evidence) (map[string]any, error) {
	switch {
	case o.Mapping.OnlyPut():
		return p.dryRunPut(ctx, o, withPreconditions(o.Send, string(o.UID), o.ResourceVersion), *e)
	case e.takesOver:
		body := merged(o.Live, o.Send, *e)
		result, err := p.dryRunPatch(ctx, o, *e, body)
		if err != nil {
			return p.retryWithoutObstacles(ctx, o, e, body, err)
		}
		return result, nil
	}
	answer, err := p.Cluster.Apply(ctx, o.Mapping, withPreconditions(o.Send, string(o.UID), o.ResourceVersion), cluster.ApplyOptions{
		Force: true, DryRun: true, Manager: p.Policy.FieldManager, Validation: cluster.ValidateStrict,
	})
	if err != nil {
		return p.retryWithoutObstacles(ctx, o, e, merged(o.Live, o.Send, *e), err)
	}
	return withoutMarks(comparable(answer.Object), e.marks), nil
}

// dryRunPatch sets o.Patch to the patch from the live object to body, and returns the result of
// its dry-run.
func (p Planner) dryRunPatch(ctx context.Context, o *Object, e evidence, body map[string]any) (map[string]any, error) {
	var err error
	if o.Patch, err = newPatch(o, e, body); err != nil {
		return nil, err
	}
	answer, err := p.Cluster.Patch(ctx, o.Mapping, o.Ref.Namespace, o.Ref.Name, types.JSONPatchType, o.Patch.Data,
		cluster.WriteOptions{DryRun: true, Manager: PatchManager, Validation: cluster.ValidateStrict})
	if err != nil {
		return nil, err
	}
	return withoutMarks(comparable(answer.Object), e.marks), nil
}
