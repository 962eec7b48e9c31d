package planner

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

const becauseAdded = "the field was added by hand, and --remove-added removes it"

// removal is a write that removes added fields, with the answer to its dry-run.
type removal struct {
	fields []*plan.AddedField
	patch  *plan.Patch
	send   map[string]any
	result map[string]any
	err    error
}

// removeAdded makes the update remove the added fields, if the policy asks for that. A field stays
// if the server refuses or undoes its removal, so a removal never blocks or replaces an object.
func removeAdded(ctx context.Context, s *subject) error {
	c := s.comparison
	if !ptr.Deref(c.policy.RemoveAdded, false) {
		return checkAddedInTheWay(ctx, s)
	}
	candidates := listRemovable(s)
	if len(candidates) == 0 {
		return nil
	}
	r, err := tryRemoval(ctx, s, candidates)
	if err != nil {
		return err
	}
	for _, f := range candidates {
		after := fields.Lookup(r.result, f.At)
		switch {
		case r.fields == nil && c.dryRunErr != nil: // the server refuses the update itself
		case !slices.Contains(r.fields, f):
			f.Protected = "the server refuses its removal"
		case after.OK && object.Equal(after.V, c.finder.Lookup(c.live, f.At).V):
			f.Protected = "the server restores it"
		default:
			f.Remove = true
		}
	}
	if slices.ContainsFunc(candidates, func(f *plan.AddedField) bool { return f.Remove }) {
		planRemoval(s, r)
	}
	return nil
}

// checkAddedInTheWay finds out whether the server only refuses the update because of added fields.
func checkAddedInTheWay(ctx context.Context, s *subject) error {
	c := s.comparison
	if !apierrors.IsInvalid(c.dryRunErr) || apierror.MentionsImmutable(c.dryRunErr) {
		return nil
	}
	candidates := listRemovable(s)
	if len(candidates) == 0 {
		return nil
	}
	r, err := tryRemoval(ctx, s, candidates)
	c.isBlockedByAdded = r.err == nil && len(r.fields) > 0
	return err
}

// tryRemoval removes as many of the fields as the server accepts. Its error ends the comparison of the object.
func tryRemoval(ctx context.Context, s *subject, candidates []*plan.AddedField) (removal, error) {
	r := dryRunRemoval(ctx, s, candidates)
	if isRefusedRemoval(r.err) {
		r = findAcceptedRemoval(ctx, s, candidates)
	}
	switch {
	case apierrors.IsConflict(r.err):
		return r, fmt.Errorf("%w: %s", errChangedMeanwhile, s.Scrub(r.err.Error()))
	case isInterrupted(r.err):
		return r, r.err
	}
	return r, nil
}

func listRemovable(s *subject) []*plan.AddedField {
	var out []*plan.AddedField
	for i := range s.Added {
		f := &s.Added[i]
		switch {
		case f.Protected != "" || f.Overwritten:
		case s.Strategy.Update == rules.UpdateSkip:
			f.Protected = "the object is never updated"
		default:
			out = append(out, f)
		}
	}
	return out
}

func isRefusedRemoval(err error) bool {
	return err != nil && (apierrors.IsInvalid(err) || apierror.IsAdmissionDenied(err))
}

// findAcceptedRemoval adds one field after the other to a removal, and leaves out those that the
// server refuses. It tries each field twice, because a volume can only be removed after its mount.
func findAcceptedRemoval(ctx context.Context, s *subject, candidates []*plan.AddedField) (accepted removal) {
	for _, f := range slices.Concat(candidates, candidates) {
		if slices.Contains(accepted.fields, f) {
			continue
		}
		r := dryRunRemoval(ctx, s, append(slices.Clip(accepted.fields), f))
		switch {
		case r.err == nil:
			accepted = r
		case !isRefusedRemoval(r.err):
			return r
		}
	}
	return accepted
}

// dryRunRemoval asks the server about the update without these fields. It leaves s unchanged.
func dryRunRemoval(ctx context.Context, s *subject, list []*plan.AddedField) removal {
	var paths []fieldpath.Path
	for _, f := range list {
		paths = append(paths, f.Paths()...)
	}
	c := s.comparison
	update := newUpdate(s)
	for _, o := range c.obstacles {
		paths = append(paths, o.path)
	}
	for _, f := range c.local.Findings {
		if c.result != nil && !f.Desired.OK && !c.finder.Lookup(c.result, f.Path).OK {
			paths = append(paths, f.Path) // an apply would remove it, although others own a part of it
		}
	}
	trial := *s
	o := *s.Object
	trial.Object = &o
	r := removal{fields: list}
	body := update.Without(update.Merge(), paths)
	if s.Mapping.SupportsOnlyPut() {
		trial.Request.Send = body
		r.result, r.err = dryRunPut(ctx, &trial)
	} else {
		r.result, r.err = dryRunPatch(ctx, &trial, body)
	}
	r.patch = trial.Request.Patch
	r.send = trial.Request.Send
	return r
}

// planRemoval replaces the planned write by r, and makes each removed field a finding without other
// owners.
func planRemoval(s *subject, r removal) {
	c := s.comparison
	s.Request.Patch = r.patch
	s.Request.Send = r.send
	c.result = r.result
	c.dryRunErr = r.err
	removed := fieldpath.NewSet()
	known := compare.NewIndex(c.local.Findings)
	for _, f := range s.Added {
		if !f.Remove {
			continue
		}
		removed.Insert(f.At)
		c.obstacles = append(c.obstacles, obstacle{path: f.At, verdict: plan.VerdictRemove, because: becauseAdded})
		finding := (compare.Finding{Path: f.At, Live: c.finder.Lookup(c.live, f.At)})
		if !known.Overlaps(finding) {
			c.local.Findings = append(c.local.Findings, finding)
		}
	}
	for i, e := range c.ownership.Entries {
		c.ownership.Entries[i].Fields = e.Fields.RecursiveDifference(removed)
	}
}
