package targeting

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// chooseOrigin returns the origin that the record has after the command. namespace is that of the target.
func (q Request) chooseOrigin(h state.Header, namespace string) state.NamespaceOrigin {
	if q.Built == nil {
		return h.NamespaceOrigin
	}
	isOpen := q.Built.FollowsNamespace && q.File.Environment.Namespace == ""
	switch {
	case isOpen && h.NamespaceOrigin == state.FromContext && namespace == h.DefaultNamespace:
		return state.FromContext // one run with -n must not end the protection of a pipeline
	case q.Namespace != "":
		return state.FromFlag
	case !isOpen:
		return state.FromFiles
	case namespace == q.ContextNamespace:
		return state.FromContext
	}
	return h.NamespaceOrigin
}

// mayRepeatFlag reports whether the last apply of a record, or an earlier successful one, may have had the -n of the request.
func (q Request) mayRepeatFlag(h state.Header) bool {
	mayBeLast := h.NamespaceOrigin.MayBeFlag() && h.DefaultNamespace == q.Namespace
	return mayBeLast || slices.Contains(h.TypedNamespaces, q.Namespace)
}

// hasNewFlag reports whether the earlier applies of a record are known to have had another -n, or none.
func (q Request) hasNewFlag(h state.Header) bool {
	m, _ := q.File.FindManifest(q.Manifest)
	if h.DefaultNamespace == "" || m.DefaultNamespace != "" { // the record doesn't have the value of -n
		h.DefaultNamespace = q.Namespace
	}
	return q.Namespace != "" && !q.mayRepeatFlag(h)
}

// checkContext returns an error if a context has chosen the namespace of a record, and now only another context
// selects that record. It is probably the context of another pipeline.
func (q Request) checkContext(h state.Header) error {
	isNamed := q.Namespace != "" || q.Environment != "" || q.Qualifier != nil
	namesOther := q.HasContextNamespace && q.ContextNamespace != h.DefaultNamespace
	isFromContext := h.NamespaceOrigin == state.FromContext && slices.Contains(h.Namespaces, h.DefaultNamespace)
	if isNamed || !namesOther || !isFromContext || !q.mayFollowNamespace() {
		return nil
	}
	return fmt.Errorf("manifest %s got its namespace %s from a context, but this context has namespace %s: use -n %[2]s or -n %[3]s to choose one",
		h.Address, h.DefaultNamespace, q.ContextNamespace)
}
