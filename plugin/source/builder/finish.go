package builder

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Scoper reports whether a kind is namespaced.
type Scoper interface {
	// Namespaced returns the scope of a kind in the given version. known is false if
	// the kind isn't served or the Scoper has no information. An error means that the
	// request for the information failed.
	Namespaced(gk schema.GroupKind, version string) (namespaced, known bool, err error)
}

// Finish sets the final namespace of every object and refuses duplicates. It needs the
// results of all manifests of the invocation, because a CRD in one manifest may define
// kinds that another manifest uses.
//
// A namespaced object without a namespace gets the first of these that isn't empty: its
// own DefaultNamespace, that of its Result, defaultNamespace. A cluster-scoped object
// loses its namespace, with a warning. An object of unknown scope stays unchanged. CRDs
// among the objects take precedence over s. s may be nil.
//
// Two objects are duplicates if group, kind, namespace and name are equal. The version
// doesn't matter. Equal duplicates in one manifest count once. Different ones are errors that wrap
// a *DuplicateError.
// For duplicates in two manifests, the later Result gets a warning if the contents are
// equal, and an entry in Claimed if they differ. An IfMissing object gives way to any
// other.
//
// Finish doesn't change its arguments.
func Finish(ctx context.Context, results []Result, s Scoper, defaultNamespace string) ([]Result, error) {
	if err := checkCount(results); err != nil {
		return nil, err
	}
	finished := withoutSpare(results)
	f := finisher{scopes: newScopes(results, s), seen: map[object.Ref]Place{}}
	for i := range finished {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		r := &finished[i]
		if r.DefaultNamespace == "" {
			r.DefaultNamespace = defaultNamespace
		}
		r.Warnings = slices.Clone(r.Warnings)
		f.finishResult(r)
	}
	if err := errors.Join(f.errs...); err != nil {
		return nil, err
	}
	return finished, nil
}

func checkCount(results []Result) error {
	count := 0
	for _, r := range results {
		count += len(r.Objects)
	}
	if count > object.MaxCount {
		return fmt.Errorf("the files have %d objects, and the limit is %d: split them into several projects", count, object.MaxCount)
	}
	return nil
}

// withoutSpare returns the results without IfMissing objects that are also built otherwise.
func withoutSpare(results []Result) []Result {
	built := map[object.Ref]bool{}
	for _, r := range results {
		for _, o := range r.Objects {
			built[o.Ref()] = built[o.Ref()] || !o.IfMissing
		}
	}
	out := slices.Clone(results)
	for i := range out {
		out[i].Objects = slice.Filter(out[i].Objects, func(o object.Object) bool {
			return !o.IfMissing || !built[o.Ref()]
		})
	}
	return out
}

// finisher processes the results and remembers the objects that it has seen.
type finisher struct {
	scopes scopes
	seen   map[object.Ref]Place
	errs   []error
}

// finishResult gives the objects of a manifest their namespaces. Equal copies of an object count once.
func (f *finisher) finishResult(r *Result) {
	kept := make([]object.Object, 0, len(r.Objects))
	copies := map[object.Ref][]map[string]any{}
	for _, built := range r.Objects {
		o, err := f.withNamespace(r, built)
		switch {
		case err != nil:
			f.errs = append(f.errs, err)
		case !slices.ContainsFunc(copies[identify(o)], func(body map[string]any) bool { return object.Equal(body, o.Body) }):
			f.checkUnique(r, o)
			kept = append(kept, o)
			copies[identify(o)] = append(copies[identify(o)], o.Body)
		}
	}
	r.Objects = kept
}

// withNamespace returns the object with its final namespace.
func (f *finisher) withNamespace(r *Result, o object.Object) (object.Object, error) {
	namespaced, known, err := f.scopes.namespaced(o.GVK())
	switch {
	case err != nil:
		return o, fmt.Errorf("%s: %s: check whether the kind is namespaced: %w", o.Origin, o.Ref(), err)
	case !known:
		o.ScopeUnknown = f.scopes.other == (Builtin{}) && o.Namespace() == ""
		if o.ScopeUnknown {
			o.DefaultNamespace = cmp.Or(o.DefaultNamespace, r.DefaultNamespace)
		}
		return o, nil
	case namespaced && o.Namespace() == "" && o.DefaultNamespace != "":
		return withNamespace(o, o.DefaultNamespace), nil
	case namespaced && o.Namespace() == "" && r.DefaultNamespace != "":
		return withNamespace(o, r.DefaultNamespace), nil
	case !namespaced && o.Namespace() != "":
		bare := withNamespace(o, "")
		ref := bare.Ref()
		r.Warnings = append(r.Warnings, object.Warning{
			Origin: o.Origin,
			Ref:    &ref,
			Text:   fmt.Sprintf("metadata.namespace %q is ignored: the kind is cluster-scoped", o.Namespace()),
		})
		return bare, nil
	}
	return o, nil
}

// withNamespace returns a copy of the object with another namespace. "" removes the
// namespace. The copy shares all content except the changed maps.
func withNamespace(o object.Object, namespace string) object.Object {
	body := maps.Clone(o.Body)
	metadata, _ := body["metadata"].(map[string]any)
	metadata = maps.Clone(metadata)
	if namespace == "" {
		delete(metadata, "namespace")
	} else {
		metadata["namespace"] = namespace
	}
	body["metadata"] = metadata
	o.Body = body
	return o
}
