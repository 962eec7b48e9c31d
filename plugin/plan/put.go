package plan

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

// Some extension servers have kinds without patch support, and so without server-side apply. The
// tool merges its changes into the live object and sends the result with the compared
// resourceVersion. Such an update can't force conflicts or take over fields.

// errDryRunSkipped means that the dry-run was skipped, so the local verdict stands. A server that
// ignores dryRun would write the object.
var errDryRunSkipped = errors.New("the server doesn't declare dry-run support for updates of this kind")

// dryRunPut returns the result of a dry-run update.
func (p Planner) dryRunPut(ctx context.Context, o *Object, body map[string]any, e evidence) (map[string]any, error) {
	if err := p.mayDryRun(ctx, o); err != nil {
		return nil, err
	}
	answer, err := p.Cluster.Update(ctx, o.Mapping, body, cluster.WriteOptions{DryRun: true, Manager: p.Policy.FieldManager})
	if err != nil {
		return nil, err
	}
	return withoutMarks(comparable(answer.Object), e.marks), nil
}

// dryRunCreate returns the result of a dry-run creation.
func (p Planner) dryRunCreate(ctx context.Context, o *Object, body map[string]any) (*unstructured.Unstructured, error) {
	if !o.Mapping.OnlyPut() {
		return p.Cluster.Apply(ctx, o.Mapping, body, cluster.ApplyOptions{DryRun: true, Manager: p.Policy.FieldManager})
	}
	if err := p.mayDryRun(ctx, o); err != nil {
		return nil, err
	}
	return p.Cluster.Create(ctx, o.Mapping, body, cluster.WriteOptions{DryRun: true, Manager: p.Policy.FieldManager})
}

func (p Planner) mayDryRun(ctx context.Context, o *Object) error {
	rehearses, err := p.Cluster.Rehearses(ctx, o.Mapping.GVK)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		return fmt.Errorf("%w: %w", errDryRunSkipped, err)
	case !rehearses:
		return errDryRunSkipped
	default:
		return nil
	}
}
