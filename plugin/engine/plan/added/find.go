package added

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// Search is the input for finding the added fields of one object.
type Search struct {
	// Live is the unmodified live object. Desired is the normalised object of the files. If it is
	// nil, the fields that Manager owns stand for the files.
	Live, Desired map[string]any
	// Schema and Rules may be nil.
	Schema *openapi.Schema
	Rules  *rules.Config
	// Manager is the field manager of our applies.
	Manager string
	// RecordedUID is the UID that the object had at the last apply, or "".
	RecordedUID string
}

// IsTouchedByHand reports whether a person's tool owns fields of an object. It only reads the names
// of the managers.
func IsTouchedByHand(live map[string]any, c *rules.Config) bool {
	entries, _ := fields.MapAt(live, "metadata")["managedFields"].([]any)
	return slices.ContainsFunc(entries, func(entry any) bool {
		e, _ := entry.(map[string]any)
		return c.IsByHand(fields.TextAt(e, "manager"), fields.TextAt(e, "operation"))
	})
}

// Find returns the added fields, sorted by path. It fails if managedFields is invalid.
func (s Search) Find() ([]plan.AddedField, error) {
	if !IsTouchedByHand(s.Live, s.Rules) {
		return nil, nil
	}
	owners, err := compare.Owners(s.Live)
	if err != nil {
		return nil, err
	}
	live := takeover.WithoutMarksExcept(compare.WithoutStatus(compare.Normalize(s.Live)), nil)
	w := walker{live: live, ref: object.RefOf(live), exempt: findExempt(s, live)}
	root := node{
		schema:  s.Schema,
		live:    fields.Map(live),
		desired: fields.Map(s.Desired),
		people:  fieldpath.NewSet(),
		others:  fieldpath.NewSet(),
	}
	isTakeover := s.awaitsTakeover(owners)
	for _, o := range owners {
		a := o.Author
		switch {
		case s.Rules.IsByHand(a.Manager, a.Operation) && !(isTakeover && takeover.IsEarlierTool(a)):
			w.people = append(w.people, o)
			root.people = root.people.Union(o.Fields)
		case a.Manager != s.Manager || s.Desired == nil:
			root.others = root.others.Union(o.Fields)
		}
	}
	w.visitChildren(root)
	slices.SortFunc(w.found, func(a, b plan.AddedField) int { return strings.Compare(a.At.String(), b.At.String()) })
	return w.found, nil
}

// awaitsTakeover reports whether we never applied the object. kubectl apply and kubectl create are
// then the tools that deployed it. That doesn't hold for an object that a person has recreated.
func (s Search) awaitsTakeover(owners []compare.Owner) bool {
	isRecreated := s.RecordedUID != "" && s.RecordedUID != fields.TextAt(s.Live, "metadata", "uid")
	return !isRecreated && !slices.ContainsFunc(owners, func(o compare.Owner) bool {
		isApply := o.Author.Operation == string(metav1.ManagedFieldsOperationApply)
		return o.Author.Manager == s.Manager && (isApply || s.Manager == helm.Owner) // Helm 3 only sends updates
	})
}

// walker collects the added fields of one object.
type walker struct {
	live   map[string]any
	ref    object.Ref
	people []compare.Owner
	exempt *fields.Tree[bool]
	finder fields.Finder
	found  []plan.AddedField
}

// node is one position in the object.
type node struct {
	path          fieldpath.Path
	schema        *openapi.Schema
	live, desired fields.Value
	// parent is the live mapping around the field. It is nil for an item of a list.
	parent map[string]any
	// people and others have the owned fields below the position. Our own fields are in neither,
	// unless the files are unknown.
	people, others *fieldpath.Set
	// byHand and byOthers tell who owns the position itself.
	byHand, byOthers bool
}

func (w *walker) visitChildren(n node) {
	n.people.Members.Iterate(func(e fieldpath.PathElement) { w.visit(w.child(n, e)) })
	n.people.Children.Iterate(func(e fieldpath.PathElement) {
		if !n.people.Members.Has(e) {
			w.visit(w.child(n, e))
		}
	})
}

func (w *walker) child(n node, e fieldpath.PathElement) node {
	parent, _ := n.live.V.(map[string]any)
	return node{
		path:     append(slices.Clip(n.path), e),
		schema:   fields.SchemaAt(n.schema, fieldpath.Path{e}),
		parent:   parent,
		live:     w.finder.Step(n.live, e),
		desired:  w.finder.Step(n.desired, e),
		people:   n.people.WithPrefix(e),
		others:   n.others.WithPrefix(e),
		byHand:   n.people.Members.Has(e),
		byOthers: n.others.Members.Has(e),
	}
}

func (w *walker) visit(n node) {
	switch {
	case !n.live.OK || isBookkeeping(n.path) || w.exempt.AnyAbove(n.path, isTrue):
	case n.desired.OK || !n.byHand || n.byOthers || !w.isOneEntry(n):
		w.visitChildren(n)
	case !w.isDefault(n):
		author := w.findLastAuthor(n.path)
		w.found = append(w.found, plan.AddedField{
			At:        n.path,
			Aliases:   findAliases(n),
			Author:    author,
			Protected: w.whyProtected(n, author),
		})
	}
}

// isOneEntry reports whether a value that a person created is reported as a whole, such as a
// container or a probe. Otherwise its parts are reported.
func (w *walker) isOneEntry(n node) bool {
	switch v := n.live.V.(type) {
	case []any:
		return n.people.Empty() && n.others.Empty() && n.schema.ListType() == openapi.ListAtomic
	case map[string]any:
		switch {
		case compare.IsItem(n.path):
			return true
		case isCollection(n.path) || !n.others.Empty() || w.exempt.AnyRelated(n.path, isTrue):
			return false
		}
		// The person may own the mapping, but none of its fields.
		return !n.people.Empty() || len(v) == 0 || n.schema.IsAtomicMap() || !n.schema.IsKnown()
	}
	return true
}

// isCollection reports whether the keys of a mapping are independent of each other.
func isCollection(p fieldpath.Path) bool {
	name := nameFromEnd(p, 0)
	switch name {
	case "metadata":
		return true
	case "labels", "annotations":
		return nameFromEnd(p, 1) == "metadata"
	}
	return len(p) == 1 // such as data and spec
}

// findLastAuthor returns the person's tool with the latest write among the owners of a path.
func (w *walker) findLastAuthor(p fieldpath.Path) (last compare.Author) {
	for _, o := range w.people {
		a := o.Author
		if compare.Holds(o.Fields, p) && (last.Time == nil || (a.Time != nil && a.Time.After(*last.Time))) {
			last = a
		}
	}
	return last
}

// nameFromEnd returns the name of the last field of a path, or of an earlier one. It is empty for
// an item of a list.
func nameFromEnd(p fieldpath.Path, back int) string {
	i := len(p) - 1 - back
	if i >= 0 && p[i].FieldName != nil {
		return *p[i].FieldName
	}
	return ""
}
