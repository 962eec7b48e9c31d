package report

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Predecessor is the object of another name that had an object's place before.
type Predecessor struct {
	Name string `json:"name"`
	// Before and After are the predecessor and the object, masked together and with the same name. They
	// are nil for a versioned object, whose own Before is its predecessor.
	Before map[string]any `json:"before,omitempty"`
	After  map[string]any `json:"after,omitempty"`
}

// predecessor masks both objects with the rules of both.
func (b builder) predecessor(o *plan.Object) *Predecessor {
	old := o.Predecessor
	if old == nil {
		return nil
	}
	out := &Predecessor{Name: old.Ref.Name}
	masker := b.maskerFor(o)
	if old.Diff.Before != nil {
		masker = masker.WithRules(old.MaskRules(b.rules))
		out.Before, out.After = masker.Pair(old.Diff.Before, old.Diff.After)
		out.After = o.WithoutGenerated(out.After)
		if plan.HasGeneratedName(o.Desired) {
			out.Before = fields.Set(out.Before, fieldpath.MakePathOrDie("metadata", "name"), plan.GeneratedValue)
		}
	}
	return out
}

// SincePredecessor returns the object as a change of its predecessor. ok is false if the object has
// no predecessor, or if its own Before shows that change.
func (o Object) SincePredecessor() (changed Object, ok bool) {
	if o.Predecessor == nil || o.Predecessor.Before == nil {
		return o, false
	}
	o.Before = o.Predecessor.Before
	o.After = o.Predecessor.After
	if !o.HasOnlyPredecessorDrift() {
		o.Differences = nil
	}
	return o, true
}

// HasOnlyPredecessorDrift reports whether the differences are edits of the predecessor that the object lacks.
// A new or an unchanged object has none of its own.
func (o Object) HasOnlyPredecessorDrift() bool {
	return o.Predecessor != nil && o.Predecessor.Before != nil && (o.Op == plan.OpCreate || o.Op == plan.OpNone)
}

// Successors has the objects of a report that have a predecessor, by the predecessor.
type Successors map[predecessorKey]*Object

type predecessorKey struct{ kind, namespace, name string }

// Successors indexes the objects that have a predecessor.
func (r *Plan) Successors() Successors {
	out := Successors{}
	for i, o := range r.Objects {
		if o.Predecessor != nil {
			out[predecessorKey{o.Kind, o.Namespace, o.Predecessor.Name}] = &r.Objects[i]
		}
	}
	return out
}

// Find returns the successor of an object, or nil.
func (s Successors) Find(kind, namespace, name string) *Object {
	return s[predecessorKey{kind, namespace, name}]
}

// FindRenamed returns a ConfigMap or Secret if a change only replaces the name of its predecessor with its own, or else nil.
func (s Successors) FindRenamed(namespace string, c Change) *Object {
	before, after, isText := c.Texts()
	for _, kind := range []string{"ConfigMap", "Secret"} {
		next := s.Find(kind, namespace, before)
		if isText && next != nil && next.Name == after {
			return next
		}
	}
	return nil
}

// Texts returns both values of a change, if both are strings.
func (c Change) Texts() (before, after string, ok bool) {
	before, hasBefore := c.Before.V.(string)
	after, hasAfter := c.After.V.(string)
	return before, after, hasBefore && hasAfter
}
