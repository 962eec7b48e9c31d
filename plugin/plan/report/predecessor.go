package report

import (
	"regexp"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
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
		masker.Rules = slices.Concat(masker.Rules, old.MaskRules(b.rules))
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
	o.Differences = nil
	return o, true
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

// IsRename reports whether a change only replaces the name of a ConfigMap or Secret with the name of
// its successor.
func (s Successors) IsRename(namespace string, c Change) bool {
	before, after, isText := c.Texts()
	return isText && slices.ContainsFunc([]string{"ConfigMap", "Secret"}, func(kind string) bool {
		next := s.Find(kind, namespace, before)
		return next != nil && next.Name == after
	})
}

// Texts returns both values of a change, if both are strings.
func (c Change) Texts() (before, after string, ok bool) {
	before, hasBefore := c.Before.V.(string)
	after, hasAfter := c.After.V.(string)
	return before, after, hasBefore && hasAfter
}

var (
	checksumKey   = regexp.MustCompile(`(?i)checksum|(config|secret).*(hash|sha)`)
	checksumValue = regexp.MustCompile(`^[0-9a-f]{32,128}$`)
)

// IsChecksum reports whether a change replaces one checksum in an annotation with another.
func (c Change) IsChecksum() bool {
	before, after, _ := c.Texts()
	n := len(c.Path)
	return n > 1 && c.Path[n-2].Name == "annotations" && checksumKey.MatchString(c.Path[n-1].Name) &&
		checksumValue.MatchString(before) && checksumValue.MatchString(after)
}
