package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// RecordNamespace is the namespace in which records are stored. The zero value means Namespace. Everyone who may
// edit another namespace can write the records there, so they may only list objects of that namespace.
type RecordNamespace string

// NewRecordNamespace converts the name of a namespace, which may be empty.
func NewRecordNamespace(namespace string) RecordNamespace {
	if namespace == Namespace {
		return ""
	}
	return RecordNamespace(namespace)
}

// String returns the namespace.
func (n RecordNamespace) String() string { return cmp.Or(string(n), Namespace) }

// explain adds the way out for a user who may not use the default namespace.
func (n RecordNamespace) explain(err error) error {
	if n != "" || !apierrors.IsForbidden(err) {
		return err
	}
	return fmt.Errorf("%w\n%s", err, RecordNamespaceAdvice)
}

// RecordNamespaceAdvice is for a user without rights in Namespace.
const RecordNamespaceAdvice = "to keep records in a namespace that you may edit, use --record-namespace"

// At returns a store for the records in another namespace.
func (s *Store) At(recordNamespace RecordNamespace) *Store {
	return &Store{
		Client:          s.Client,
		RecordNamespace: recordNamespace,
		FindMapping:     s.FindMapping,
		Identity:        s.Identity,
		Clock:           s.Clock,
		Rand:            s.Rand,
		Wait:            s.Wait,
		LazyBodies:      s.LazyBodies,
		OnWait:          s.OnWait,
		DescribeLock:    s.DescribeLock,
		FileLabels:      s.FileLabels,
		Namespaces:      s.Namespaces,
		IsPreview:       s.IsPreview,
	}
}

// OutsideError reports an object that a record in its RecordNamespace must not list.
type OutsideError struct {
	RecordNamespace RecordNamespace
	Object          object.Ref
}

// Error names the object.
func (e *OutsideError) Error() string {
	return fmt.Sprintf("a record in namespace %s may only list objects of that namespace, but %s isn't in it",
		e.RecordNamespace, e.Object)
}

// CheckInside returns an *OutsideError for an object outside the RecordNamespace. The namespace in a reference proves
// nothing, since the server ignores it for a cluster-scoped kind.
func (s *Store) CheckInside(ctx context.Context, refs ...object.Ref) error {
	if s.RecordNamespace == "" {
		return nil
	}
	for _, ref := range refs {
		m, err := s.FindMapping(ctx, ref.GroupKind(), "")
		_, isUnserved := errors.AsType[*cluster.ErrNoKind](err)
		if err != nil && !isUnserved {
			return err
		}
		if ref.Namespace != s.RecordNamespace.String() || (err == nil && !m.Namespaced) {
			return &OutsideError{s.RecordNamespace, ref}
		}
	}
	return nil
}

// CheckEntries calls CheckInside for the keys and the bodies of entries.
func (s *Store) CheckEntries(ctx context.Context, entries []Entry) error {
	if s.RecordNamespace == "" {
		return nil
	}
	var refs []object.Ref
	for _, e := range entries {
		refs = append(refs, e.Key.Ref())
		body := e.LastApplied()
		if body != nil {
			refs = append(refs, object.RefOf(body))
		}
	}
	return s.CheckInside(ctx, refs...)
}
