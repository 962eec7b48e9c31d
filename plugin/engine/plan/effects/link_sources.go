package effects

import (
	"cmp"
	"context"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// risk is a row whose links into a namespace may break. An empty namespace stands for any.
type risk struct {
	row       *links.Row
	namespace string
}

// listEndangeredRows returns the rows whose links a change of their target may break.
func listEndangeredRows(c *view.Change) []*links.Row {
	rows := links.RowsTo(c.Ref.GroupKind())
	if asTarget(c.Ref) != c.Ref {
		rows = slices.Concat(rows, links.RowsTo(kinds.Pod))
	}
	switch {
	case c.Before == nil || len(rows) == 0 || (startsOnce(c.Ref) && !c.Is(kinds.Pod)):
		return nil
	case c.After == nil:
		return rows
	}
	before := readTargetOfSelector(c.Ref, c.Before)
	after := readTargetOfSelector(c.Ref, c.After)
	losesLabels := !after.Matches(before.Labels)
	losesPorts := !after.Ports.IsSuperset(before.Ports)
	losesKeys := !links.ListKeys(object.FoldStringData(c.After)).IsSuperset(links.ListKeys(c.Before))
	return slice.Filter(rows, func(r *links.Row) bool {
		isEndangered := (losesLabels && r.SelectorAt != "") ||
			(losesPorts && r.PortAt != "") ||
			(losesKeys && r.IsContent())
		return isEndangered
	})
}

// findRisks fills in the risks, and returns the lists that may have their sources.
func (s *linkSearch) findRisks() sets.Set[links.Scope] {
	scopes := sets.New[links.Scope]()
	for _, c := range s.ListChanges() {
		for _, row := range listEndangeredRows(c) {
			s.suspect = cmp.Or(s.suspect, c)
			if !s.risks.Has(risk{row, c.Ref.Namespace}) || c.Ref.Namespace == "" {
				scopes.Insert(row.ListScopes(c.Ref.Namespace)...)
			}
			s.risks.Insert(risk{row, c.Ref.Namespace}, risk{row: row})
		}
	}
	maps.DeleteFunc(scopes, func(scope links.Scope, _ sets.Empty) bool {
		return !scope.IsWider && s.Deletes(newRef(kinds.Namespace, "", scope.Namespace))
	})
	return scopes
}

// isAtRisk reports whether the plan may take away the target of a link that doesn't change.
func (s *linkSearch) isAtRisk(l links.Link) bool {
	return len(l.To) == 0 || s.FindChange(l.Target) != nil ||
		slices.ContainsFunc(l.Namespaces, func(namespace string) bool { return s.risks.Has(risk{l.Row, namespace}) })
}

// listSources returns the live objects that stay, and whose links may break.
func (s *linkSearch) listSources(ctx context.Context) view.Bodies {
	sources := view.Bodies{}
	scopes := s.findRisks()
	if len(s.risks) > 0 {
		maps.Copy(sources, s.ListAllKnown())
	}
	if s.cluster != nil && !s.onlyPlanned {
		live, failures := s.pods.ListSources(ctx, scopes)
		s.failures = append(s.failures, failures...)
		for ref, u := range live {
			if !s.hasChangedOwner(u) {
				sources[ref] = u.Object
			}
		}
	}
	for _, c := range s.ListChanges() {
		sources[c.Ref] = c.Before
	}
	for _, c := range s.ListChanges() {
		for _, d := range c.Loss.Dependents {
			delete(sources, d.Ref())
		}
	}
	maps.DeleteFunc(sources, func(ref object.Ref, body map[string]any) bool {
		hasLinks := links.IsSource(asTarget(ref).GroupKind()) && (!startsOnce(ref) || s.FindChange(ref) != nil)
		return body == nil ||
			!hasLinks ||
			s.Deletes(ref) ||
			(!s.comparesFiles && s.Deletes(newRef(kinds.Namespace, "", ref.Namespace)))
	})
	return sources
}

// hasChangedOwner reports whether a controller may change or delete an object because of the plan.
func (s *linkSearch) hasChangedOwner(u *unstructured.Unstructured) bool {
	return slices.ContainsFunc(u.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
		kind := schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind).GroupKind()
		return s.FindChange(newRef(kind, u.GetNamespace(), owner.Name)) != nil ||
			s.FindChange(newRef(kind, "", owner.Name)) != nil
	})
}
