package builder

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Place records where an object was built.
type Place struct {
	// Manifest is the name of the manifest. It is empty for files without a manifest.
	Manifest string
	Object   object.Object
}

// String returns the position of the object, and its manifest if there is one.
func (p Place) String() string {
	if p.Manifest == "" {
		return p.Object.Origin.String()
	}
	return fmt.Sprintf("%s (manifest %s)", p.Object.Origin, p.Manifest)
}

// DuplicateError reports an object that was built twice.
type DuplicateError struct {
	// Ref identifies both objects.
	Ref object.Ref
	// First and Second are in the order in which they were built.
	First, Second Place
}

// Error names both places. If the API versions differ, it also explains that they
// belong to the same object.
func (e *DuplicateError) Error() string {
	text := fmt.Sprintf("%s is defined twice: %s; and %s", e.Ref, e.First, e.Second)
	first := e.First.Object.GVK().GroupVersion()
	second := e.Second.Object.GVK().GroupVersion()
	if first != second {
		text += fmt.Sprintf("; %s and %s are versions of the same object", first, second)
	}
	return text
}

// checkUnique checks whether o was built before. A different one in the same manifest is an
// error. A duplicate in another manifest is a warning if the contents are equal, and is
// added to Claimed if they differ.
func (f *finisher) checkUnique(r *Result, o object.Object) {
	ref := o.Ref()
	here := Place{r.Manifest, o}
	first, twice := f.seen[identify(o)]
	switch {
	case !twice:
		f.seen[identify(o)] = here
	case first.Manifest != r.Manifest && first.Object.IfMissing && o.IfMissing: // the same namespace for both
	case first.Manifest != r.Manifest && object.Equal(first.Object.Body, o.Body):
		r.Warnings = append(r.Warnings, object.Warning{
			Origin: o.Origin,
			Ref:    &ref,
			Text:   fmt.Sprintf("also built at %s, with equal content. The object is kept while either manifest contains it", first),
		})
	case first.Manifest != r.Manifest:
		if r.Claimed == nil {
			r.Claimed = map[object.Ref]Place{}
		}
		r.Claimed[ref] = first
	default:
		f.errs = append(f.errs, &DuplicateError{Ref: ref, First: first, Second: here})
	}
}

// identify assumes that an unknown kind is namespaced, so that two releases may each have an object of one name.
func identify(o object.Object) object.Ref {
	ref := o.Ref()
	if o.ScopeUnknown {
		ref.Namespace = o.DefaultNamespace
	}
	return ref
}
