package confine

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Kinds reports whether a kind is namespaced. known is false if the kind isn't known. An error
// means that the scope couldn't be determined.
type Kinds func(gk schema.GroupKind, version string) (namespaced, known bool, err error)

// Space defines the objects that an application can access.
type Space struct {
	// Namespace is the namespace of the instance. If it is empty, objects can't set
	// metadata.namespace at all.
	Namespace string
	// Kinds reports the scope of kinds. If it is nil, all kinds are unknown.
	Kinds Kinds
}

// Contains reports whether a namespace is that of the instance.
func (s Space) Contains(namespace string) bool { return namespace == s.Namespace }

// ClusterScoped reports whether a kind is known to be cluster-scoped.
func (s Space) ClusterScoped(gk schema.GroupKind, version string) (bool, error) {
	if s.Kinds == nil {
		return false, nil
	}
	namespaced, known, err := s.Kinds(gk, version)
	if err != nil {
		return false, fmt.Errorf("check whether %s is namespaced: %w", gk, err)
	}
	return known && !namespaced, nil
}

// Rule names the rule that an object breaks, as "packages lint" prints it.
type Rule string

// The rules that an object can break.
const (
	Namespace Rule = "instance-namespace"
	Scope     Rule = "scope"
)

// OfCluster is the message for a cluster-scoped kind.
const OfCluster = "wanted a namespaced kind, found a cluster-scoped kind"

// HookError reports that a hook wants to watch or change cluster-scoped objects.
type HookError struct{}

// Error names the flag that allows access to cluster-scoped objects.
func (HookError) Error() string {
	return OfCluster + ": hooks can only access the namespace of their instance, unless the controller runs with --hook-namespaces=any"
}

// Fault is an object that the application can't have.
type Fault struct {
	Rule   Rule
	Object object.Object
	// Text describes the fault, without the name of the object.
	Text string
}

// String names the template, the object and the fault.
func (f Fault) String() string {
	return fmt.Sprintf("%s: %s %s: %s", f.Object.Origin, f.Object.GVK().Kind, f.Object.Name(), f.Text)
}

// Faults lists the objects outside the space. An object without a namespace gets the namespace
// of the instance, so it is valid. Faults returns an error only if Kinds does.
func (s Space) Faults(objects []object.Object) ([]Fault, error) {
	var all []Fault
	for _, o := range objects {
		written := o.Namespace()
		if written != "" && !s.Contains(written) {
			all = append(all, Fault{Namespace, o, fmt.Sprintf(
				"wanted no metadata.namespace, found %q: objects must be in the namespace of their instance", written)})
		}
		ofCluster, err := s.ClusterScoped(o.GVK().GroupKind(), o.GVK().Version)
		if err != nil {
			return nil, fmt.Errorf("%s: %s: %w", o.Origin, o.Ref(), err)
		}
		if ofCluster {
			all = append(all, Fault{Scope, o, OfCluster})
		}
	}
	return all, nil
}

// Error lists objects of templates that the application can't have.
type Error struct {
	Namespace string
	Faults    []Fault // at least one
}

// Error names every object with its template, and explains how to fix it.
func (e *Error) Error() string {
	lines := make([]string, len(e.Faults))
	for i, f := range e.Faults {
		lines[i] = f.String()
	}
	return fmt.Sprintf("an application can only have objects in its own namespace %s. "+
		"Change the templates, or the settings that they print:\n%s", e.Namespace, strings.Join(lines, "\n"))
}

// Check returns an *Error if any object is outside the space. It also returns the errors of
// Kinds.
func (s Space) Check(objects []object.Object) error {
	faults, err := s.Faults(objects)
	if err != nil {
		return err
	}
	if len(faults) == 0 {
		return nil
	}
	return &Error{Namespace: s.Namespace, Faults: faults}
}
