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

// errNotRehearsed means that the dry-run was skipped, so the local verdict stands. A server that
// ignores dryRun would write the object.
var errNotRehearsed = errors.New("the server doesn't declare dry-run support for updates of this kind")

// rehearsePut returns the result of a dry-run update.
func (p Planner) rehearsePut(ctx context.Context, o *Object, body map[string]any, e evidence) (map[string]any, error) {
	if err := p.mayRehearse(ctx, o); err != nil {
		return nil, err
	}
	answer, err := p.Cluster.Update(ctx, o.Mapping, body, cluster.WriteOptions{DryRun: true, Manager: p.Policy.FieldManager})
	if err != nil {
		return nil, err
	}
	return withoutMarks(comparable(answer.Object), e.marks), nil
}

// rehearseCreate returns the result of a dry-run creation.
func (p Planner) rehearseCreate(ctx context.Context, o *Object, body map[string]any) (*unstructured.Unstructured, error) {
	if !o.Mapping.OnlyPut() {
		return p.Cluster.Apply(ctx, o.Mapping, body, cluster.ApplyOptions{DryRun: true, Manager: p.Policy.FieldManager})
	}
	if err := p.mayRehearse(ctx, o); err != nil {
		return nil, err
	}
	return p.Cluster.Create(ctx, o.Mapping, body, cluster.WriteOptions{DryRun: true, Manager: p.Policy.FieldManager})
}

func (p Planner) mayRehearse(ctx context.Context, o *Object) error {
	rehearses, err := p.Cluster.Rehearses(ctx, o.Mapping.GVK)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		return fmt.Errorf("%w: %w", errNotRehearsed, err)
	case !rehearses:
		return errNotRehearsed
	default:
		return nil
	}
}
