package plan

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// beingDeleted returns the reason why a terminating object is blocked. A write wouldn't stop its
// deletion.
func beingDeleted(live *unstructured.Unstructured) string {
	held := ""
	f := live.GetFinalizers()
	if live.GetKind() == "Namespace" { // a Namespace also has spec.finalizers
		own, _, _ := unstructured.NestedStringSlice(live.Object, "spec", "finalizers")
		f = append(f, own...)
	}
	if len(f) > 0 {
		held = " (held by finalizers " + strings.Join(f, ", ") + ")"
	}
	return "it is being deleted" + held + ": apply again after its deletion"
}
