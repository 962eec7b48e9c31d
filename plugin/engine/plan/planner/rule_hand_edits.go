package planner

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// keepHandEdits leaves a field that only others have changed, if a rollback has nothing to undo there. The record still gets
// the desired value, so the edit stays drift.
func keepHandEdits(_ context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	if !s.keepsEdits || c.applied == nil {
		return nil, nil
	}
	excluded := append(rules.ExcludedPaths(c.policy.Rules, c.schema, c.desired, c.applied, c.live), statusPath())
	var omissions, liveValues []fields.Edit
	for _, f := range compare.Bodies(c.desired, c.applied, c.live, c.schema, c.custom, excluded).Findings {
		path := f.Unit()
		isKnown := slices.ContainsFunc(omissions, func(e fields.Edit) bool { return e.Path.Equals(path) })
		if isKnown || !s.isHandEdit(f) {
			continue
		}
		d = append(d, keepEdit(path), explainLeft(path, "the undone revisions didn't change it"))
		omissions = append(omissions, fields.Edit{Path: path})
		liveValues = append(liveValues, fields.Edit{Path: path, To: c.finder.Lookup(c.live, path)})
	}
	if len(omissions) == 0 {
		return nil, nil
	}
	// Sending the live value would make this tool its owner.
	return append(d, reserveForReplacement(fields.Apply(s.Request.Send, liveValues)), edit(omissions, omissions)), nil
}

// isHandEdit reports whether a finding is drift that a rollback keeps. Secret values have rules of their own.
func (s *subject) isHandEdit(f compare.Finding) bool {
	c := s.comparison
	isOurs := len(c.ownership.Filter(f, c.ownership.IsOurs)) > 0
	isScaled := c.autoscalerDeparted && f.Path.Equals(replicasPath())
	isOfKilledRun := c.isOwnWrite(f) || (s.isUnrecorded && len(c.ownership.AllButUs(f)) == 0)
	if judge(f, c.ownership) != plan.VerdictDrift || f.Order || f.Guessed || isOurs || isScaled || isOfKilledRun {
		return false
	}
	if s.Ref.GroupKind() == kinds.Secret {
		return fields.AreRelated(f.Path, fields.Path([]string{"metadata"}))
	}
	return !object.HasScalar(fields.Lookup(s.entry.Unfold(), f.Unit()).V, mask.IsKeyed)
}
