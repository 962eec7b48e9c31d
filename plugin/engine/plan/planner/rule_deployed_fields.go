package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v7/value"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxStayingFields limits the fields in the note about another deployer.
const maxStayingFields = 10

// takeDeployedFields splits the entry of each manager that has applied fields of the files, such as Argo CD, Flux or
// Terraform. Those fields count as adopted. Its other fields stay, since the manager may also be a controller.
func takeDeployedFields(ctx context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	if !c.policy.AdoptApplied {
		return nil, nil
	}
	for i, e := range c.ownership.Entries {
		if !c.isOtherDeployer(e) {
			continue
		}
		taken := selectPaths(e.Fields, func(p fieldpath.Path) bool { return c.isSetByFiles(p) || takeover.IsHistory(p) })
		rest, err := e.WithFields(omitDefaults(ctx, s, e.Author, e.Fields.Difference(taken)))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.Ref, err)
		}
		d = append(d, takeFields(i, taken, rest))
		if names := c.listStayingFields(rest, e.Fields.Leaves()); len(names) > 0 {
			d = append(d, note(plan.Note(plan.TypeOwnership, "these fields of %s aren't in the files, and stay: %s",
				rest.Author.Manager, wording.List(names, maxStayingFields))))
		}
	}
	return d, nil
}

// isOtherDeployer reports whether a program owns a value of the files. An edit by hand stays a conflict, and an
// injector only shares the keys of list items.
func (c *comparison) isOtherDeployer(e compare.Owner) bool {
	a := e.Author
	isOfThisTool := c.ownership.IsOurs(a) || a.Manager == PackagesFieldManager
	if isOfThisTool || a.Subresource != "" || c.ownership.Adopted(a) || c.isByHand(a) {
		return false
	}
	return !selectPaths(e.Fields.Leaves(), func(p fieldpath.Path) bool { return c.isSetByFiles(p) && !isKeyOfItem(p) }).Empty()
}

// isSetByFiles leaves out the values that earlier steps have left to an autoscaler, an injector or a rule.
func (c *comparison) isSetByFiles(p fieldpath.Path) bool {
	isLeft := slices.ContainsFunc(c.left, func(left fieldpath.Path) bool { return len(left) <= len(p) && left.Equals(p[:len(left)]) })
	return !isLeft && c.finder.Lookup(c.desired, p).OK
}

func isKeyOfItem(p fieldpath.Path) bool {
	if len(p) < 2 || p[len(p)-2].Key == nil || p[len(p)-1].FieldName == nil {
		return false
	}
	return slices.ContainsFunc(*p[len(p)-2].Key, func(key value.Field) bool { return key.Name == *p[len(p)-1].FieldName })
}

func selectPaths(all *fieldpath.Set, matches func(fieldpath.Path) bool) *fieldpath.Set {
	selected := fieldpath.NewSet()
	all.Iterate(func(p fieldpath.Path) {
		if matches(p) {
			selected.Insert(p)
		}
	})
	return selected
}

// omitDefaults removes the server's defaults, which a client-side tool owns too. An owned default would keep its
// parent, such as a probe, after the files have removed it.
func omitDefaults(ctx context.Context, s *subject, owner compare.Author, owned *fieldpath.Set) *fieldpath.Set {
	c := s.comparison
	switch {
	case owner.Operation == string(metav1.ManagedFieldsOperationApply) || owned.Empty():
		return owned
	case c.basis == plan.BasisAnnotation || c.basis == plan.BasisHelm:
		return selectPaths(owned, func(p fieldpath.Path) bool { return c.finder.Lookup(c.applied, p).OK })
	}
	fresh, err := dryRunAsNew(ctx, s, s.Request.Send)
	if err != nil { // all fields then stay with their owner, and the plan lists them
		return owned
	}
	return selectPaths(owned, func(p fieldpath.Path) bool {
		return !object.Equal(c.finder.Lookup(fresh.Object, p).V, c.finder.Lookup(s.Live, p).V)
	})
}

// listStayingFields names the fields outside the files, without their values. leaves are those of the whole entry.
func (c *comparison) listStayingFields(rest compare.Owner, leaves *fieldpath.Set) []string {
	names := sets.New[string]()
	for p := range rest.Fields.Intersection(leaves).All() {
		if c.finder.Lookup(c.live, p).OK && !c.finder.Lookup(c.desired, p).OK {
			names.Insert(strings.TrimPrefix(findMissingElement(&c.finder, c.desired, rest.Fields, p).String(), "."))
		}
	}
	return sets.List(names)
}
