package planner

import (
	"context"
	"fmt"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// prepareSteps returns the steps that rewrite an existing object before it is compared, in order.
// Each step is in a file prepare_*.go.
func prepareSteps() []step {
	return []step{
		keepKappLabels,     // selectors and templates keep kapp's labels
		findLastApplied,    // from the record, kapp, kubectl or Helm
		ignoreMarks,        // the labels and annotations of other tools aren't compared
		dropRepeatedItems,  // a container names a variable or a port twice
		countRestarts,      // the files lack the count of --restart-stale
		applyRebaseRules,   // rules remove fields, or leave them to the cluster
		leaveReplicas,      // an autoscaler decides spec.replicas
		leaveExpandedSize,  // a claim can't shrink
		keepInjected,       // platforms add items to lists, and replace placeholders
		leaveFilledKeys,    // others fill in the empty keys of a Secret (secret_values.go)
		keepAddedKeys,      // controllers add keys to a selector
		acceptRespelled,    // controllers write 1h back as 1h0m0s
		acceptArgoDefaults, // Argo CD removes defaults from an Application
		leaveStatus,        // controllers decide a status without a subresource
		revealStatus,       // a status in the files keeps or shows the live values
		findIgnoredFields,  // rules exclude fields from the comparison
		keepLiveValues,     // the fields that the steps above left to the cluster keep their values
		keepSingleWriter,   // a Deployment with one Pod on a PVC gets the strategy Recreate (single_writer.go)
		keepHandEdits,      // a rollback keeps the drift that the undone revisions didn't touch
		releaseHeadless,    // clusterIP: None has left the files (headless.go)
		takeTrackingMarks,  // --adopt removes the marks of Flux and Argo CD
		takeDeployedFields, // --adopt takes the remaining fields of the files from other deployers
		deriveAccount,      // the server would restore a ServiceAccount from its other name
		derivePolicyTypes,  // the server would keep the types of a NetworkPolicy
	}
}

func prepareDesired(ctx context.Context, s *subject) error {
	return runSteps(ctx, s, append([]step{startComparison}, prepareSteps()...))
}

// startComparison starts the comparison of an existing object.
func startComparison(ctx context.Context, s *subject) error {
	entries, err := compare.Owners(s.Live)
	if err != nil {
		return fmt.Errorf("%s: %w", s.Ref, err)
	}
	policy := s.planner.Policy
	policy.ForceConflicts = policy.ForceConflicts || s.Strategy.Authoritative
	policy.GuardsSecretValues = policy.GuardsSecretValues && !s.Strategy.Authoritative
	isOfOwnRelease := s.isOfOwnRelease()
	s.comparison = &comparison{
		policy: policy,
		custom: !kinds.IsBuiltIn(s.Ref.Group),
		live:   compare.Normalize(s.Live),
		ownership: compare.Ownership{
			Manager: policy.FieldManager,
			Adopted: func(a compare.Author) bool { return policy.adopts(a) || (isOfOwnRelease && a.IsHelmApply()) },
			Entries: entries,
			Puts:    s.Mapping.SupportsOnlyPut(),
		},
	}
	s.skipsSchema = s.skipsSchema && hasNoOtherManager(s.comparison.ownership)
	if !s.skipsSchema {
		readSchema(ctx, s, true)
	}
	s.comparison.schema = s.schema
	s.comparison.lastRun = s.lastRun()
	s.comparison.desired, s.comparison.status = buildRequest(s)
	return nil
}

// rewrite changes the compared body and the body to send in the same way.
func (s *subject) rewrite(change func(body map[string]any) map[string]any) {
	s.comparison.desired = change(s.comparison.desired)
	s.Request.Send = change(s.Request.Send)
}

// edit changes the desired object, and the last-applied object if that is known.
func (s *subject) edit(inDesired, inApplied []fields.Edit) {
	s.rewrite(func(body map[string]any) map[string]any { return fields.Apply(body, inDesired) })
	c := s.comparison
	if c.applied != nil {
		c.applied = fields.Apply(c.applied, inApplied)
	}
}

// leftField is a field that keeps its live value although the files have another one. The plan
// counts it as an ignored difference, so the result is never cached.
type leftField struct {
	path    fieldpath.Path
	because string
}

// leave leaves a field to the cluster.
func (c *comparison) leave(p fieldpath.Path, because string) {
	c.left = append(c.left, p)
	c.leftBecause = append(c.leftBecause, leftField{p, because})
}
