package readiness

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// UnwantedDeletion describes the deletion of an object that the user wants to keep, and
// says what to do. It is empty if the object isn't being deleted.
func UnwantedDeletion(body map[string]any) string {
	deletion := Deletion(body)
	if deletion != "" {
		return deletion + ": apply again after its deletion"
	}
	return ""
}

// Deletion describes the pending deletion of an object and names the finalizers that block it. It
// is empty if the object isn't being deleted.
func Deletion(body map[string]any) string {
	u := unstructured.Unstructured{Object: body}
	if body == nil || u.GetDeletionTimestamp() == nil {
		return ""
	}
	return "it is being deleted (" + DeletionHolders(body) + ")"
}

// DeletionHolders names the finalizers that block a deletion. For a Namespace it also names the
// remaining contents.
func DeletionHolders(body map[string]any) string {
	u := unstructured.Unstructured{Object: body}
	holders := u.GetFinalizers()
	var contents []string
	if u.GetKind() == kinds.Namespace.Kind {
		inner, _, _ := unstructured.NestedStringSlice(body, "spec", "finalizers")
		holders = append(holders, inner...)
		contents = namespaceContents(body)
	}
	if kinds.IsWorkload(object.RefOf(body)) && slices.Equal(holders, []string{metav1.FinalizerDeleteDependents}) {
		return "its Pods are still stopping"
	}
	switch len(holders) {
	case 0:
		return "being deleted"
	case 1:
		return "held by finalizer " + strings.Join(append(holders, contents...), ", ")
	}
	return "held by finalizers " + strings.Join(append(holders, contents...), ", ")
}

// namespaceContents returns the server's messages about objects that are left in a Namespace.
func namespaceContents(body map[string]any) []string {
	var out []string
	for _, c := range Conditions(body) {
		if c.Status == "True" && (c.Type == "NamespaceContentRemaining" || c.Type == "NamespaceFinalizersRemaining") {
			out = append(out, c.Message)
		}
	}
	return out
}
