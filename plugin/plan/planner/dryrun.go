package planner

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// errDryRunSkipped means that the dry-run was skipped, so the local verdict stands. A server that
// ignores dryRun would write the object.
var errDryRunSkipped = errors.New("the server doesn't declare dry-run support for updates of this kind")

// dryRunUpdate asks the server for the result of the write, if the object may differ. It leaves a
// refusal to the adjustments.
func dryRunUpdate(ctx context.Context, t *target) error {
	c := t.comparison
	if !c.mayDiffer() {
		return nil
	}
	if t.Mapping.SupportsOnlyPut() {
		t.Send = newUpdate(t).Merge()
		t.note("its kind does not support patches: the whole object is sent")
		c.result, c.dryRunErr = dryRunPut(ctx, t)
	} else {
		if err := moveUnservedOwners(ctx, t); err != nil {
			return err
		}
		c.result, c.dryRunErr = dryRunApply(ctx, t)
	}
	err := c.dryRunErr
	switch {
	case apierrors.IsConflict(err):
		return fmt.Errorf("%w: %s", errChangedMeanwhile, t.Scrub(err.Error()))
	case isInterrupted(err):
		return err
	}
	c.local.Findings = withoutGuesses(c)
	return nil
}

func isInterrupted(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// dryRunApply returns the object as the server would store it after a forced server-side apply. A
// takeover uses a patch instead, because an apply wouldn't remove fields that the other tool still
// owns. A refused request may be retried as a patch.
func dryRunApply(ctx context.Context, t *target) (result map[string]any, err error) {
	c := t.comparison
	if c.takesOver || c.sendsRepeats {
		result, err = dryRunPatch(ctx, t, newUpdate(t).Merge())
	} else {
		result, err = c.normalizeAnswer(t.planner.Cluster.Apply(ctx, t.Mapping, withPreconditions(t), cluster.ApplyOptions{
			Force: true, DryRun: true, Manager: c.policy.FieldManager, Validation: cluster.ValidateStrict,
		}))
		if turnsEmptyIntoNull(t, result, err) {
			result, err = dryRunPatch(ctx, t, newUpdate(t).Merge())
		}
	}
	if err != nil {
		return retryWithoutObstacles(ctx, t, err)
	}
	return result, nil
}

// dryRunPatch sets t.Patch to the patch from the live object to body, and returns the result of
// its dry-run.
func dryRunPatch(ctx context.Context, t *target, body map[string]any) (map[string]any, error) {
	c := t.comparison
	patch, err := newUpdate(t).NewPatch(body, t.Mapping.GVK.GroupVersion().String())
	if err != nil {
		return nil, err
	}
	t.Patch = patch
	patch.TakesOver = c.takesOver
	for _, o := range c.obstacles {
		patch.Removed = append(patch.Removed, o.path.String())
	}
	return c.normalizeAnswer(t.planner.Cluster.Patch(ctx, t.Mapping, t.Ref.Namespace, t.Ref.Name, types.JSONPatchType, patch.Data,
		cluster.WriteOptions{DryRun: true, Manager: takeover.PatchManager, Validation: cluster.ValidateStrict}))
}

// dryRunPut returns the result of a dry-run update. Some extension servers have kinds without patch
// support, and so without server-side apply. An update of such a kind can't force conflicts or take
// over fields.
func dryRunPut(ctx context.Context, t *target) (map[string]any, error) {
	if err := checkDryRunSupport(ctx, t); err != nil {
		return nil, err
	}
	return t.comparison.normalizeAnswer(t.planner.Cluster.Update(ctx, t.Mapping, withPreconditions(t),
		cluster.WriteOptions{DryRun: true, Manager: t.planner.Policy.FieldManager}))
}

// dryRunCreate returns the result of a dry-run creation.
func dryRunCreate(ctx context.Context, t *target, body map[string]any) (*unstructured.Unstructured, error) {
	p := t.planner
	if !t.Mapping.SupportsOnlyPut() {
		return p.Cluster.Apply(ctx, t.Mapping, body, cluster.ApplyOptions{DryRun: true, Manager: p.Policy.FieldManager})
	}
	if err := checkDryRunSupport(ctx, t); err != nil {
		return nil, err
	}
	return p.Cluster.Create(ctx, t.Mapping, body, cluster.WriteOptions{DryRun: true, Manager: p.Policy.FieldManager})
}

// probeName is only ever sent with dryRun=All.
const probeName = "tazuna-dry-run-probe"

// dryRunAsNew dry-runs the creation of an existing object under an unused name.
func dryRunAsNew(ctx context.Context, t *target) (*unstructured.Unstructured, error) {
	return dryRunCreate(ctx, t, fields.Set(t.Send, fieldpath.MakePathOrDie("metadata", "name"), probeName))
}

func checkDryRunSupport(ctx context.Context, t *target) error {
	supported, err := t.planner.Cluster.SupportsDryRun(ctx, t.Mapping.GVK)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		return fmt.Errorf("%w: %w", errDryRunSkipped, err)
	case !supported:
		return errDryRunSkipped
	default:
		return nil
	}
}

// normalizeAnswer makes the answer to a dry-run comparable with the live object.
func (c *comparison) normalizeAnswer(answer *unstructured.Unstructured, err error) (map[string]any, error) {
	if err != nil {
		return nil, err
	}
	return takeover.WithoutMarks(compare.Normalize(answer.Object), c.marks), nil
}

// withPreconditions returns the body to send with uid and resourceVersion as preconditions. With
// resourceVersion alone, the write would recreate a deleted object.
func withPreconditions(t *target) map[string]any {
	out := fields.Copy(t.Send)
	meta := fields.Copy(fields.MapAt(t.Send, "metadata"))
	meta["uid"] = string(t.UID)
	meta["resourceVersion"] = t.ResourceVersion
	out["metadata"] = meta
	return out
}

// withoutGuesses drops the guessed findings at which the dry-run changes nothing. The server
// records its defaults as fields of the tool that created the object, so managedFields alone can't
// distinguish them from applied fields.
func withoutGuesses(c *comparison) []compare.Finding {
	server := compare.NewIndex(nil)
	if c.result != nil && slices.ContainsFunc(c.local.Findings, func(f compare.Finding) bool { return f.Guessed }) {
		server = compare.NewIndex(compare.Exact(c.result, c.live, c.schema, c.custom).Findings)
	}
	ours := c.ownership.Owned()
	return slice.Filter(c.local.Findings, func(f compare.Finding) bool {
		isUnverifiedRemoval := c.result == nil && !f.Desired.OK && !f.Applied.OK && compare.Holds(ours, f.Path)
		return !f.Guessed || isUnverifiedRemoval || server.Overlaps(f)
	})
}
