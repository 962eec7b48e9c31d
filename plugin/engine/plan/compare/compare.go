package compare

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
	smdvalue "sigs.k8s.io/structured-merge-diff/v7/value"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// Finding is a path at which the desired, last-applied and live values aren't all equal.
type Finding struct {
	Path                   fieldpath.Path
	Desired, Applied, Live fields.Value
	// Atomic is the outermost parent that the server replaces as a whole, or nil. managedFields has
	// its owner and no owners below it.
	Atomic fieldpath.Path
	// AtomicUnchanged is set if this parent is the same in the files and the last apply.
	AtomicUnchanged bool
	// An excluded path counts as different only if the desired value differs from the last-applied
	// one.
	Excluded bool
	// custom is true for custom resources, in which null and empty values differ from missing ones.
	custom bool
	// Order reports that the lists have the same elements in a different order.
	Order bool
	// Guessed findings count only if the server's dry-run changes something. There are three cases:
	//   - The value is {}, "", false or 0. Only some fields of built-in kinds treat it as missing.
	//   - An empty mapping has left a custom resource. The live one may only have defaults.
	//   - Only the fields of an adopted manager show that the value was applied. They include defaults.
	Guessed bool
	schema  *openapi.Schema
}

// Unit returns the path that has the owners of the finding: its atomic parent, or its own path.
func (f Finding) Unit() fieldpath.Path {
	if f.Atomic != nil {
		return f.Atomic
	}
	return f.Path
}

// Result is the result of a comparison.
type Result struct {
	Findings []Finding
	// Suspect reports that only the server knows the result of an apply. Either the live object has
	// more fields in an atomic parent than the files, which may be defaults or additions of others,
	// or the elements of a list have a different order.
	Suspect bool
}

// comparer walks through the desired (d), last-applied (a) and live (l) object at the same time.
type comparer struct {
	custom  bool
	exclude fields.Paths
	// exact also reports values that only the live side has. It is used to compare the result of a
	// dry-run with the live object, where every difference counts.
	exact bool
	// all also reports leaves without a difference.
	all bool
	// files compares two sets of files. Then the status is an ordinary field.
	files bool
	out   Result
}

// Bodies returns the differences between the desired, last-applied and live object. Without a
// schema, lists are compared by position.
func Bodies(d, a, l map[string]any, s *openapi.Schema, custom bool, exclude []fieldpath.Path) Result {
	c := comparer{custom: custom, exclude: fields.NewPaths(exclude)}
	c.walk(scope{schema: s}, fields.Map(d), fields.Map(a), fields.Map(l))
	return c.out
}

// Exact returns all differences between two objects, including values that only one of them has.
func Exact(want, have map[string]any, s *openapi.Schema, custom bool) Result {
	c := comparer{custom: custom, exact: true}
	c.walk(scope{schema: s}, fields.Some(want), fields.Value{}, fields.Some(have))
	return c.out
}

// Files returns the differences between objects of two sets of files. The status is an ordinary
// field.
func Files(want, have map[string]any) []Finding {
	c := comparer{custom: true, exact: true, files: true}
	c.walk(scope{}, fields.Some(want), fields.Value{}, fields.Some(have))
	return c.out.Findings
}

// All is like Bodies, but also returns paths without a difference.
func All(d, a, l map[string]any, s *openapi.Schema, custom bool, exclude []fieldpath.Path) []Finding {
	c := comparer{custom: custom, exclude: fields.NewPaths(exclude), all: true}
	c.walk(scope{schema: s}, fields.Map(d), fields.Map(a), fields.Map(l))
	return c.out.Findings
}

// Same reports whether two values are the same to the server.
func Same(s *openapi.Schema, want, have fields.Value, custom bool) bool {
	return (&comparer{custom: custom}).equal(s, want, have)
}

// scope is the current position of the comparison.
type scope struct {
	path            fieldpath.Path
	schema          *openapi.Schema
	atomic          fieldpath.Path
	atomicUnchanged bool
	excluded        bool
}

func (s scope) child(e fieldpath.PathElement, schema *openapi.Schema) scope {
	next := s
	next.path = append(s.path[:len(s.path):len(s.path)], e)
	next.schema = schema
	return next
}

// enterAtomic notes that the server replaces the current value as a whole.
func (s scope) enterAtomic(d, a fields.Value) scope {
	if s.atomic == nil {
		s.atomic = s.path
		s.atomicUnchanged = a.OK && object.Equal(d.V, a.V)
	}
	return s
}

func (c *comparer) report(s scope, d, a, l fields.Value) {
	c.out.Findings = append(c.out.Findings, Finding{
		Path:            s.path,
		Desired:         d,
		Applied:         a,
		Live:            l,
		Atomic:          s.atomic,
		AtomicUnchanged: s.atomicUnchanged,
		Excluded:        s.excluded,
		custom:          c.custom,
		schema:          s.schema,
	})
}

func (c *comparer) walk(s scope, d, a, l fields.Value) {
	s.excluded = s.excluded || c.exclude.Covers(s.path)
	switch {
	case !d.OK && !a.OK:
		c.compareLiveOnly(s, l)
	case !d.OK:
		c.compareRemoved(s, a, l)
	case !c.all && c.isSame(s, d, a, l):
	default:
		c.compareDesired(s, d, a, l)
	}
}

// compareLiveOnly handles a value that only the live object has.
func (c *comparer) compareLiveOnly(s scope, l fields.Value) {
	if !l.OK {
		return
	}
	if c.exact {
		c.report(s, fields.Value{}, fields.Value{}, l)
		return
	}
	if s.atomic != nil {
		c.out.Suspect = true
	}
}

// compareRemoved handles a value that was applied, but is no longer in the files. Only the fields that
// this tool has applied may be removed.
func (c *comparer) compareRemoved(s scope, a, l fields.Value) {
	// An excluded path ignores the live value. So its removal from the files counts, whatever is live.
	if (!l.OK && !s.excluded) || isKeyField(s.path) {
		return
	}
	am, aok := a.V.(map[string]any)
	lm, lok := l.V.(map[string]any)
	if HoldsNothing(a.V) && !s.excluded {
		mayHoldDefaults := c.custom && lok && !inMetadata(s.path)
		if HoldsNothing(l.V) || mayHoldDefaults {
			c.guess(s, fields.Value{}, a, l)
		}
		return // nothing was applied below this path
	}
	if aok && lok && !s.schema.IsAtomicMap() && !IsItem(s.path) {
		for _, k := range fields.SortedKeys(am) {
			c.walk(s.child(fields.Name(k), s.schema.Field(k)), fields.Value{}, fields.Get(am, k), fields.Get(lm, k))
		}
		return
	}
	if !c.compareRemovedElements(s, a, l) {
		c.report(s, fields.Value{}, a, l)
	}
}

// compareRemovedElements handles a list that is no longer in the files and whose elements have their own
// owners. Each element is compared separately. It returns false if the server replaces the list as
// a whole.
func (c *comparer) compareRemovedElements(s scope, a, l fields.Value) bool {
	al, aok := a.V.([]any)
	ll, lok := l.V.([]any)
	if !aok || !lok || s.atomic != nil || s.excluded {
		return false
	}
	switch s.schema.ListType() {
	case openapi.ListMap:
		return c.byKey(s, nil, al, ll)
	case openapi.ListSet:
		c.bySet(s, nil, al, ll)
		return true
	}
	return false
}

// IsItem reports whether a path ends in an element of a keyed list. Such an element is added and
// removed as a whole.
func IsItem(p fieldpath.Path) bool { return len(p) > 0 && p[len(p)-1].Key != nil }

// isKeyField reports whether a path ends in a key field of a list element. A key field is never
// removed: it either has a default, or its removal results in another element.
func isKeyField(p fieldpath.Path) bool {
	if len(p) < 2 || !IsItem(p[:len(p)-1]) || p[len(p)-1].FieldName == nil {
		return false
	}
	return slices.ContainsFunc(*p[len(p)-2].Key, func(f smdvalue.Field) bool {
		return f.Name == *p[len(p)-1].FieldName
	})
}

// isSame reports whether a subtree has no differences at all. This is faster than comparing its
// fields.
func (c *comparer) isSame(s scope, d, a, l fields.Value) bool {
	if s.excluded {
		return a.OK && object.Equal(d.V, a.V)
	}
	if c.exact { // there is no last-applied object
		return l.OK && object.Equal(d.V, l.V)
	}
	return l.OK && a.OK && object.Equal(d.V, l.V) && object.Equal(d.V, a.V)
}

// compareDesired compares a value in the files.
func (c *comparer) compareDesired(s scope, d, a, l fields.Value) {
	if s.excluded {
		if !c.isSame(s, d, a, l) || c.all {
			c.report(s, d, a, l)
		}
		return
	}
	if !c.compareContents(s, d, a, l) {
		c.compareLeaf(s, d, a, l)
	}
}

// compareContents compares the contents of two maps or two lists. It returns false for other values.
func (c *comparer) compareContents(s scope, d, a, l fields.Value) bool {
	switch desired := d.V.(type) {
	case map[string]any:
		live, ok := l.V.(map[string]any)
		if ok {
			c.compareMaps(s, desired, a, live)
		}
		return ok
	case []any:
		live, ok := l.V.([]any)
		if ok {
			c.compareLists(s, desired, a, live)
		}
		return ok
	default:
		return false
	}
}

// compareLeaf compares two values as a whole.
func (c *comparer) compareLeaf(s scope, d, a, l fields.Value) {
	mayBeDropped := !l.OK && !c.exact // the server may have dropped an empty value
	isEmptyMetadata := mayBeDropped && HoldsNothing(d.V) && inMetadata(s.path)
	equal := isEmptyMetadata || c.equal(s.schema, d, l)
	switch {
	case c.all:
		c.report(s, d, a, l)
	case mayBeDropped && !c.custom && isZeroScalar(d.V):
		c.guess(s, d, a, l)
	case !equal:
		c.report(s, d, a, l)
	case mayBeDropped && holdsStruct(s.schema, d.V):
		c.guess(s, d, a, l)
	}
}

// inMetadata reports whether a path is in the metadata, where custom resources behave like built-in
// kinds.
func inMetadata(p fieldpath.Path) bool {
	return len(p) > 1 && p[0].FieldName != nil && *p[0].FieldName == "metadata"
}

// equal reports whether two values, which may be missing, are the same to the server. For some
// built-in kinds the server returns null instead of nothing.
func (c *comparer) equal(s *openapi.Schema, want, have fields.Value) bool {
	emptyIsMissing := !c.custom && !c.exact
	if !have.OK || (emptyIsMissing && have.V == nil) {
		return !want.OK || (emptyIsMissing && HoldsNothing(want.V))
	}
	return want.OK && scalarEqual(s, want.V, have.V)
}

// guess reports a difference that only counts if the server's dry-run confirms it.
func (c *comparer) guess(s scope, d, a, l fields.Value) {
	if !c.exact && !c.all {
		c.report(s, d, a, l)
		c.out.Findings[len(c.out.Findings)-1].Guessed = true
	}
}

// isZeroScalar reports whether a value is "", false or 0. For built-in kinds the server drops it from
// many fields, but keeps it in others.
func isZeroScalar(v any) bool {
	switch t := v.(type) {
	case string:
		return t == ""
	case bool:
		return !t
	case int64:
		return t == 0
	default:
		return false
	}
}

// holdsStruct reports whether an empty value contains a mapping with defined fields. The server
// keeps it and distinguishes it from a missing one: an empty selector selects everything. It drops
// empty lists and empty mappings with arbitrary keys.
func holdsStruct(s *openapi.Schema, v any) bool {
	m, ok := v.(map[string]any)
	if !ok {
		return false
	}
	if !s.HasAnyKeys() {
		return true
	}
	for k, sub := range m {
		if holdsStruct(s.Field(k), sub) {
			return true
		}
	}
	return false
}

func (c *comparer) compareMaps(s scope, d map[string]any, a fields.Value, l map[string]any) {
	am, _ := a.V.(map[string]any)
	if s.schema.IsAtomicMap() {
		s = s.enterAtomic(fields.Some(d), a)
	}
	keys := fields.Keys(d, am)
	if c.exact || s.atomic != nil {
		keys = fields.Keys(d, am, l)
	}
	for _, k := range keys {
		if len(s.path) == 0 && isServerOwnedRoot(k) && c.exact && !c.files {
			continue
		}
		c.walk(s.child(fields.Name(k), s.schema.Field(k)), fields.Get(d, k), fields.Get(am, k), fields.Get(l, k))
	}
}

func (c *comparer) compareLists(s scope, d []any, a fields.Value, l []any) {
	al, _ := a.V.([]any)
	switch s.schema.ListType() {
	case openapi.ListMap:
		if c.byKey(s, d, al, l) {
			return
		}
	case openapi.ListSet:
		c.bySet(s, d, al, l)
		return
	}
	c.byPosition(s.enterAtomic(fields.Some(d), a), d, al, l)
}

// byPosition compares lists that the server replaces as a whole.
func (c *comparer) byPosition(s scope, d, a, l []any) {
	for i := range max(len(d), len(l)) {
		at := s.child(fieldpath.PathElement{Index: &i}, s.schema.Item())
		dv := fields.Index(d, i)
		av := fields.Index(a, i)
		lv := fields.Index(l, i)
		if !dv.OK && lv.OK {
			// An additional live element is a difference, since this tool owns the whole list. For
			// example, `[{}]` in `ingress` allows everything, but `[]` nothing.
			c.report(at, dv, av, lv)
			continue
		}
		c.walk(at, dv, av, lv)
	}
}

// bySet compares lists of unique values. Their order doesn't matter.
func (c *comparer) bySet(s scope, d, a, l []any) {
	di := fields.IndexByValue(d)
	ai := fields.IndexByValue(a)
	li := fields.IndexByValue(l)
	for _, v := range fields.Distinct(d, a, l) {
		at := s.child(fieldpath.PathElement{Value: fields.PathValue(v)}, s.schema.Item())
		c.walk(at, di.Find(v), ai.Find(v), li.Find(v))
	}
}

// byKey compares lists of maps by their key fields. It returns false if an element has no keys or
// two have the same ones. Then the lists are compared by position.
func (c *comparer) byKey(s scope, d, a, l []any) bool {
	di, ok1 := fields.IndexByKey(s.schema, d)
	ai, ok2 := fields.IndexByKey(s.schema, a)
	li, ok3 := fields.IndexByKey(s.schema, l)
	if !ok1 || !ok2 || !ok3 {
		return false
	}
	if fields.SortedOtherwise(di.Ids(), li.Ids()) {
		c.reportOrder(s, d, a, l)
	}
	for _, item := range fields.MergeKeys(di, ai, li) {
		key := item.Fields
		at := s.child(fieldpath.PathElement{Key: &key}, s.schema.Item())
		c.walk(at, di.Get(item.ID), ai.Get(item.ID), li.Get(item.ID))
	}
	return true
}

// reportOrder handles a different order of the elements. It counts as a difference, since the order
// of containers or variables matters.
func (c *comparer) reportOrder(s scope, d, a, l []any) {
	if !c.exact {
		c.out.Suspect = true
		return
	}
	c.report(s, fields.Some(d), fields.Value{V: a, OK: a != nil}, fields.Some(l))
	c.out.Findings[len(c.out.Findings)-1].Order = true
}
