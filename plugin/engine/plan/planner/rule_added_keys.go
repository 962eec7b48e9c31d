package planner

import (
	"context"
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// keepAddedKeys keeps the keys that a controller has added to a map which the server replaces as a whole. For
// example, Argo Rollouts pins the selector of a Service to the approved Pods.
func keepAddedKeys(ctx context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	for _, m := range findGrownMaps(c.schema, nil, nil, c.desired, c.applied, c.live) {
		if !isGrownByController(s, m) {
			continue
		}
		var edits []fields.Edit
		for key, value := range m.added {
			edits = append(edits, fields.Edit{Path: append(m.path.Copy(), fields.Name(key)), To: fields.Some(value)})
		}
		isDead, err := pinsToNoPod(ctx, s, m)
		switch cluster.JudgeRead(err) {
		case cluster.ReadFailed:
			return nil, fmt.Errorf("find the Pods that its selector is pinned to: %w", err)
		case cluster.ReadDenied:
			denial := s.planner.Actor.DescribeDenial("list Pods or their owners")
			d = append(d, remark(newSkippedCheck("whether the Services in namespace "+s.Ref.Namespace+" keep their Pods, because "+denial)))
		}
		if isDead {
			loss := plan.Note(plan.TypeComparison, "its selector loses the labels that a controller has added, since no Pod will have them")
			d = append(d, accept(m.path), note(loss), edit(nil, edits))
			continue
		}
		d = append(d, accept(m.path), explainLeft(m.path, "a controller has added keys"), edit(edits, edits))
	}
	return d, nil
}

// grownMap is a map of the files, inside the atomic value, to which others have added keys.
type grownMap struct {
	path, atomic fieldpath.Path
	added        map[string]any
}

// findGrownMaps searches the mappings below a path. It doesn't look into lists.
func findGrownMaps(
	s *openapi.Schema, path, atomic fieldpath.Path, desired, applied, live map[string]any,
) (found []grownMap) {
	if len(desired) == 0 || len(live) == 0 || !s.IsKnown() {
		return nil
	}
	if atomic == nil && s.IsAtomicMap() {
		atomic = path
	}
	if atomic != nil && s.HasAnyKeys() {
		added := maps.Clone(live)
		maps.DeleteFunc(added, func(key string, _ any) bool {
			return fields.Get(desired, key).OK || fields.Get(applied, key).OK
		})
		if len(added) == 0 {
			return nil
		}
		return []grownMap{{path, atomic, added}}
	}
	for key, value := range desired {
		if inner, isMap := value.(map[string]any); isMap {
			found = append(found, findGrownMaps(s.Field(key), append(path.Copy(), fields.Name(key)), atomic, inner, fields.MapAt(applied, key), fields.MapAt(live, key))...)
		}
	}
	return found
}

// isGrownByController reports whether a controller was the last to change a map. If this tool has changed a selector
// since, it is the only owner, and the record tells which keys it has only kept.
func isGrownByController(s *subject, m grownMap) bool {
	c := s.comparison
	owners := c.ownership.AllButUs(compare.Finding{Path: m.path, Atomic: m.atomic})
	if len(owners) == 0 {
		return isSelector(s, m) &&
			c.applied != nil &&
			compare.Holds(c.ownership.Owned(), m.atomic) &&
			!c.lastRun.MayHideWrites()
	}
	return !slices.ContainsFunc(owners, func(a compare.Author) bool {
		return a.Operation != string(metav1.ManagedFieldsOperationUpdate) || c.isByHand(a) || c.ownership.Adopted(a)
	})
}
