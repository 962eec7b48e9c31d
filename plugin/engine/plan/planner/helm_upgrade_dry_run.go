package planner

import (
	"context"
	"errors"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/patch"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// dryRunUpdate sends Helm's request for an existing object as a dry run. The body is the rendered one, since a
// null or stringData changes what the server does.
func (u *HelmUpgrade) dryRunUpdate(ctx context.Context, s *subject) error {
	c := s.comparison
	if u.isAsHelmLeftIt(s) {
		return nil
	}
	answer, err := u.sendUpdate(ctx, s)
	switch {
	case isInterrupted(err):
		return err
	case err == nil && answer.GetResourceVersion() != s.ResourceVersion:
		return errChangedMeanwhile
	}
	c.result, c.dryRunErr = c.normalizeAnswer(answer, err)
	c.local.Findings = withoutGuesses(c)
	return nil
}

// isAsHelmLeftIt saves the request for an object that neither the chart nor another manager has changed.
func (u *HelmUpgrade) isAsHelmLeftIt(s *subject) bool {
	c := s.comparison
	isForeign := func(e compare.Owner) bool { return !c.ownership.IsOurs(e.Author) && e.Author.Subresource != "status" }
	mayBeChanged := c.policy.Refresh || u.HasLaterRevisions || slices.ContainsFunc(c.ownership.Entries, isForeign)
	if mayBeChanged || !s.recorded || c.mayDiffer() {
		return false
	}
	deployed := object.Copy(u.Deployed[s.Ref])
	u.Release.AddMarks(deployed)
	return object.Equal(deployed, s.Desired.Body)
}

func (u *HelmUpgrade) sendUpdate(ctx context.Context, s *subject) (*unstructured.Unstructured, error) {
	switch {
	case s.whyDeferred != "":
		return nil, errDryRunDeferred
	case !u.IsServerSide:
		return u.sendPatch(ctx, s)
	}
	options := cluster.ApplyOptions{DryRun: true, Manager: s.planner.FieldManager}
	answer, err := s.planner.Cluster.Apply(ctx, s.Mapping, s.Desired.Body, options)
	if !apierrors.IsConflict(err) {
		return answer, err
	}
	for _, cause := range apierror.Causes(err) {
		s.comparison.conflicts = append(s.comparison.conflicts, cause.Field)
	}
	options.Force = true // for the diff
	return s.planner.Cluster.Apply(ctx, s.Mapping, s.Desired.Body, options)
}

func (u *HelmUpgrade) sendPatch(ctx context.Context, s *subject) (*unstructured.Unstructured, error) {
	deployed := u.Deployed[s.Ref]
	if deployed == nil {
		deployed = s.Desired.Body
	}
	data, kind, err := patch.New(deployed, s.Desired.Body, s.Live)
	if err != nil { // its text quotes whole lists
		return nil, errors.New("no patch can be computed, so Helm fails: check for list items with a missing or repeated name")
	}
	if data == nil {
		return &unstructured.Unstructured{Object: s.Live}, nil
	}
	options := cluster.WriteOptions{DryRun: true, Manager: s.planner.FieldManager}
	return s.planner.Cluster.Patch(ctx, s.Mapping, s.Ref.Namespace, s.Ref.Name, kind, data, options)
}

// dryRunCreate sends the rendered object under the name of body.
func (u *HelmUpgrade) dryRunCreate(ctx context.Context, s *subject, body map[string]any) (*unstructured.Unstructured, error) {
	if s.Mapping.SupportsOnlyPut() { // its server may ignore dryRun
		return ownProcedure{}.dryRunCreate(ctx, s, body)
	}
	p := s.planner
	rendered := fields.Set(s.Desired.Body, fieldpath.MakePathOrDie("metadata", "name"), object.RefOf(body).Name)
	if u.IsServerSide {
		return p.Cluster.Apply(ctx, s.Mapping, rendered, cluster.ApplyOptions{DryRun: true, Manager: p.FieldManager})
	}
	return p.Cluster.Create(ctx, s.Mapping, rendered, cluster.WriteOptions{DryRun: true, Manager: p.FieldManager})
}
