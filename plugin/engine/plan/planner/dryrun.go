package planner

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// errDryRunSkipped means that the dry-run was skipped, so the local verdict stands. A server that
// ignores dryRun would write the object.
var errDryRunSkipped = errors.New("the server doesn't declare dry-run support for updates of this kind")

// errDryRunDeferred stands for the answer to a dry-run that isn't sent, see subject.whyDeferred.
var errDryRunDeferred = errors.New("the dry run is deferred")

// dryRunUpdate asks the server for the result of the write, if the object may differ. It leaves a
// refusal to the adjustments.
func dryRunUpdate(ctx context.Context, s *subject) error {
	c := s.comparison
	if !c.mayDiffer() {
		return nil
	}
	if s.Mapping.SupportsOnlyPut() {
		s.Request.Send = newUpdate(s).Merge()
		s.AddFinding(plan.Note(plan.TypeComparison, "its kind does not support patches: the whole object is sent"))
		c.result, c.dryRunErr = dryRunPut(ctx, s)
	} else {
		if err := moveUnservedOwners(ctx, s); err != nil {
			return err
		}
		c.result, c.dryRunErr = dryRunApply(ctx, s)
	}
	err := c.dryRunErr
	switch {
	case apierrors.IsConflict(err):
		return fmt.Errorf("%w: %s", errChangedMeanwhile, s.Scrub(err.Error()))
	case isInterrupted(err):
		return err
	}
	c.local.Findings = withoutGuesses(c)
	return nil
}

func isInterrupted(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// failAfterTimeout fails an object whose dry run got no answer, which says nothing about the object.
func (s *subject) failAfterTimeout(err error) {
	s.failAtOrigin(errors.New("its dry run has timed out: " + s.Scrub(err.Error())))
	s.DryRun.HasTimedOut = true
}

// dryRunApply returns the object as the server would store it after a forced server-side apply. A
// takeover uses a patch instead, because an apply wouldn't remove fields that the other tool still
// owns. A refused request may be retried as a patch.
func dryRunApply(ctx context.Context, s *subject) (result map[string]any, err error) {
	c := s.comparison
	switch {
	case c.takesOver || c.sendsRepeats:
		result, err = dryRunPatch(ctx, s, newUpdate(s).Merge())
	case s.whyDeferred != "":
		err = errDryRunDeferred
	default:
		result, err = c.normalizeAnswer(s.planner.Cluster.Apply(ctx, s.Mapping, withPreconditions(s), cluster.ApplyOptions{
			Force:      true,
			DryRun:     true,
			Manager:    c.policy.FieldManager,
			Validation: cluster.ValidateStrict,
		}))
		if losesEmptyValue(s, result, err) {
			result, err = dryRunPatch(ctx, s, newUpdate(s).Merge())
		}
	}
	if err != nil {
		return retryWithoutObstacles(ctx, s, err)
	}
	return result, nil
}

// dryRunPatch sets s.Patch to the patch from the live object to body, and returns the result of
// its dry-run.
func dryRunPatch(ctx context.Context, s *subject, body map[string]any) (map[string]any, error) {
	c := s.comparison
	patch, err := newUpdate(s).NewPatch(body, s.Mapping.GVK.GroupVersion().String())
	if err != nil {
		return nil, err
	}
	s.Request.Patch = patch
	patch.TakesOver = c.takesOver
	for _, o := range c.obstacles {
		patch.Removed = append(patch.Removed, o.path.String())
	}
	if s.whyDeferred != "" {
		return nil, errDryRunDeferred
	}
	return c.normalizeAnswer(s.planner.Cluster.Patch(ctx, s.Mapping, s.Ref.Namespace, s.Ref.Name, types.JSONPatchType, patch.Data,
		cluster.WriteOptions{DryRun: true, Manager: takeover.PatchManager, Validation: cluster.ValidateStrict}))
}

// dryRunPut returns the result of a dry-run update. Some extension servers have kinds without patch
// support, and so without server-side apply. An update of such a kind can't force conflicts or take
// over fields.
func dryRunPut(ctx context.Context, s *subject) (map[string]any, error) {
	if s.whyDeferred != "" {
		return nil, errDryRunDeferred
	}
	if err := checkDryRunSupport(ctx, s); err != nil {
		return nil, err
	}
	return s.comparison.normalizeAnswer(s.planner.Cluster.Update(ctx, s.Mapping, withPreconditions(s),
		cluster.WriteOptions{DryRun: true, Manager: s.planner.Policy.FieldManager}))
}

func (ownProcedure) dryRunCreate(ctx context.Context, s *subject, body map[string]any) (*unstructured.Unstructured, error) {
	p := s.planner
	if s.Request.HasRepeats {
		return p.Cluster.Create(ctx, s.Mapping, body, cluster.WriteOptions{DryRun: true, Manager: takeover.PatchManager})
	}
	if !s.Mapping.SupportsOnlyPut() {
		return p.Cluster.Apply(ctx, s.Mapping, body, cluster.ApplyOptions{DryRun: true, Manager: p.Policy.FieldManager})
	}
	if err := checkDryRunSupport(ctx, s); err != nil {
		return nil, err
	}
	return p.Cluster.Create(ctx, s.Mapping, body, cluster.WriteOptions{DryRun: true, Manager: p.Policy.FieldManager})
}

// probeName is only ever sent with dryRun=All.
const probeName = "tazuna-dry-run-probe"

// dryRunAsNew dry-runs the creation of an existing object under an unused name.
func dryRunAsNew(ctx context.Context, s *subject, body map[string]any) (*unstructured.Unstructured, error) {
	return s.planner.RuleList.procedure.dryRunCreate(ctx, s, fields.Set(body, fieldpath.MakePathOrDie("metadata", "name"), probeName))
}

func checkDryRunSupport(ctx context.Context, s *subject) error {
	supported, err := s.planner.Cluster.SupportsDryRun(ctx, s.Mapping.GVK)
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
	return takeover.WithoutMarksExcept(compare.Normalize(answer.Object), c.userMarks), nil
}

// withPreconditions returns the body to send with uid and resourceVersion as preconditions. With
// resourceVersion alone, the write would recreate a deleted object.
func withPreconditions(s *subject) map[string]any {
	out := fields.Copy(s.Request.Send)
	meta := fields.Copy(fields.MapAt(s.Request.Send, "metadata"))
	meta["uid"] = string(s.UID)
	meta["resourceVersion"] = s.ResourceVersion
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
