package planner

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// findLastApplied finds the last-applied object. It stays nil if only the owned fields are known.
func findLastApplied(ctx context.Context, s *subject) (err error) {
	c := s.comparison
	if s.recorded {
		c.applied, c.basis = appliedByRecord(s)
	} else {
		c.applied, c.basis, err = appliedByOtherTool(ctx, s)
	}
	return err
}

func appliedByRecord(s *subject) (map[string]any, plan.Basis) {
	if s.entry.ContentHash == "" {
		return nil, plan.BasisFields
	}
	c := s.comparison
	last := compare.WithoutIgnoredStatus(s.entry.LastApplied())
	switch {
	case s.hasRecordedContent():
		return withStatus(c.desired, last), plan.BasisUnchanged
	case last != nil:
		return reveal(s.planner.Hasher, s.entry, last, c.desired, c.live), plan.BasisRecord
	default:
		return nil, plan.BasisFields
	}
}

// appliedByOtherTool adds a note if the object's Helm release is forbidden or damaged.
func appliedByOtherTool(ctx context.Context, s *subject) (map[string]any, plan.Basis, error) {
	if body, ok := compare.LastApplied(s.Live, compare.KappOriginal); ok {
		return body, plan.BasisKapp, nil
	}
	if body, ok := compare.LastApplied(s.Live, compare.KubectlLastApplied); ok {
		return body, plan.BasisAnnotation, nil
	}
	body, err := s.run.releases.LastApplied(ctx, s.planner.Cluster, s.Ref, s.Live)
	if errors.Is(err, storage.ErrUnavailable) {
		return nil, plan.BasisFields, err
	}
	if err != nil {
		s.AddFinding(plan.Note(plan.TypeComparison, "%s", err))
	}
	if body == nil {
		return nil, plan.BasisFields, nil
	}
	return body, plan.BasisHelm, nil
}

// withStatus returns body with the status of from. The content hash omits the status, so bodies
// with the same hash may differ in it.
func withStatus(body, from map[string]any) map[string]any {
	if from == nil || object.Equal(body["status"], from["status"]) {
		return body
	}
	out := compare.WithoutStatus(body)
	copyStatus(out, from)
	return out
}

// reveal makes the secret values of an entry comparable. It replaces each keyed hash with the
// desired or live value that has this hash. A hash without a match stays and equals no value.
func reveal(h mask.Hasher, entry state.Entry, a, desired, live map[string]any) map[string]any {
	rules := entry.HiddenPaths()
	if len(rules) > 0 {
		a = h.Reveal(a, rules, desired, live)
	}
	if slices.ContainsFunc(entry.Outlines, mask.Outline.IsDocument) { // a diff shows which side has changed a line
		a = entry.Outlines.Unfold(a, entry.FindOriginals(desired, h).AsPasswords(), entry.FindOriginals(live, h).AsPasswords())
	}
	if !object.IsSecret(a) {
		return compare.Normalize(a)
	}
	known := map[string]any{}
	for _, field := range []string{"data", "stringData"} {
		maps.Copy(known, fields.MapAt(a, field))
	}
	for _, candidate := range []map[string]any{desired, live} {
		keyed, _ := h.Keyed(candidate) // without a key, all hashes stay
		for key, hash := range fields.MapAt(keyed, "data") {
			stored, found := known[key]
			if found && stored == hash {
				known[key] = object.Field(candidate, "data", key)
			}
		}
	}
	out := fields.Copy(object.StripServerFields(a))
	delete(out, "stringData")
	out["data"] = known
	return out
}
