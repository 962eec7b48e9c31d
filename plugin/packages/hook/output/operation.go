package output

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/filter"
)

// Verb is the kind of an operation on an object.
type Verb string

// The verbs, as hooks write them.
const (
	// Create creates an object. It fails if the object exists.
	Create Verb = "Create"
	// CreateIfNotExists creates an object. It keeps an existing object unchanged.
	CreateIfNotExists Verb = "CreateIfNotExists"
	// CreateOrUpdate creates or replaces an object. Replacing removes fields that the hook
	// doesn't write.
	CreateOrUpdate Verb = "CreateOrUpdate"
	// Delete deletes an object with foreground propagation and waits until it is deleted. A
	// missing object isn't an error for any of the three verbs.
	Delete             Verb = "Delete"
	DeleteInBackground Verb = "DeleteInBackground"
	DeleteNonCascading Verb = "DeleteNonCascading"
	// The patches change an existing object.
	JSONPatchVerb  Verb = "JSONPatch"
	MergePatchVerb Verb = "MergePatch"
	JQPatchVerb    Verb = "JQPatch"
)

// Operation is one operation of a hook on one object.
type Operation struct {
	Verb Verb
	// APIVersion is "" for the preferred version of the cluster.
	APIVersion string
	// Kind is the text from the hook. It may be a plural or a short name, which only the
	// cluster can resolve.
	Kind            string
	Namespace, Name string
	// Subresource is the subresource to change, such as status. Empty means the object itself.
	Subresource string

	// Verbs that create objects use Object. Patches use one of MergePatch, JSONPatch and JQ.
	Object     map[string]any
	MergePatch map[string]any
	JSONPatch  JSONPatch
	JQ         *filter.Filter

	// IgnoreMissing means that patching a missing object isn't an error.
	IgnoreMissing bool
	// IgnoreHookError means that a status patch is applied even if the hook fails.
	IgnoreHookError bool

	// Confined means that the operation can only change objects in Namespace, and no
	// cluster-scoped objects.
	Confined bool

	// Number is the position among the operations of the run, from 1.
	Number int
}

// Ref returns the reference of the object.
func (o Operation) Ref() object.Ref {
	gv, _ := schema.ParseGroupVersion(o.APIVersion)
	return object.Ref{Group: gv.Group, Kind: o.Kind, Namespace: o.Namespace, Name: o.Name}
}

// String returns a text such as "operation 2: MergePatch of status of Deployment.apps
// default/web".
func (o Operation) String() string {
	part := ""
	if o.Subresource != "" {
		part = o.Subresource + " of "
	}
	return fmt.Sprintf("operation %d: %s of %s%s", o.Number, o.Verb, part, o.Ref())
}

// Creates reports whether the operation creates an object.
func (o Operation) Creates() bool {
	return o.Verb == Create || o.Verb == CreateIfNotExists || o.Verb == CreateOrUpdate
}

// Deletes reports whether the operation deletes an object.
func (o Operation) Deletes() bool {
	return o.Verb == Delete || o.Verb == DeleteInBackground || o.Verb == DeleteNonCascading
}

// DespiteFailure reports whether the operation is carried out even if the hook fails. That is
// only possible for status patches.
func (o Operation) DespiteFailure() bool {
	return o.IgnoreHookError && o.Subresource == "status" && !o.Creates() && !o.Deletes()
}

// MarshalJSON writes the operation in the format in which hooks write it.
func (o Operation) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"operation": string(o.Verb)}
	if o.Creates() {
		fields["object"] = o.Object
	} else {
		for key, value := range map[string]string{
			"apiVersion": o.APIVersion, "kind": o.Kind, "namespace": o.Namespace, "name": o.Name,
		} {
			if value != "" {
				fields[key] = value
			}
		}
	}
	switch o.Verb {
	case JSONPatchVerb:
		fields["jsonPatch"] = o.JSONPatch
	case MergePatchVerb:
		fields["mergePatch"] = o.MergePatch
	case JQPatchVerb:
		fields["jqFilter"] = o.JQ.String()
	}
	if o.Subresource != "" {
		fields["subresource"] = o.Subresource
	}
	for key, on := range map[string]bool{"ignoreMissingObject": o.IgnoreMissing, "ignoreHookError": o.IgnoreHookError} {
		if on {
			fields[key] = true
		}
	}
	return object.EncodeJSON(fields)
}

// Scope confines the operation to the objects that an instance may change. These are in its
// namespace, and their names begin with d8a-INSTANCE-. The second result describes what Scope
// changed, or is "" if it changed nothing that the hook had set.
func (o Operation) Scope(namespace, instance string) (Operation, string) {
	prefix := "d8a-" + instance + "-"
	var notes []string
	if o.Namespace != "" && !(confine.Space{Namespace: namespace}).Contains(o.Namespace) {
		notes = append(notes, fmt.Sprintf("namespace %q became %q", o.Namespace, namespace))
	}
	if !strings.HasPrefix(o.Name, prefix) {
		notes = append(notes, fmt.Sprintf("name %q became %q", o.Name, prefix+o.Name))
		o.Name = prefix + o.Name
	}
	o.Namespace = namespace
	o.Confined = true
	if o.Object != nil {
		metadata, _ := o.Object["metadata"].(map[string]any)
		o.Object = withKey(o.Object, "metadata", withKey(withKey(metadata, "namespace", namespace), "name", o.Name))
	}
	return o, strings.Join(notes, ", ")
}
