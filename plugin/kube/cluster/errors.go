package cluster

import (
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// Error is a failed request. It names the object and wraps the server's answer, so
// apierrors.IsConflict and similar functions work.
type Error struct {
	// Verb is get, list, watch, apply, create, update, patch or delete.
	Verb            string
	GroupKind       schema.GroupKind
	Namespace, Name string // empty for lists and cluster-scoped objects
	Err             error
	// followsLostAnswer is set if an earlier attempt of the request may have succeeded.
	followsLostAnswer bool
}

// MayBeWritten reports whether a failed write may have changed its object, because an answer was lost.
func MayBeWritten(err error) bool {
	failed, isRequest := errors.AsType[*Error](err)
	return (isRequest && failed.followsLostAnswer) || errors.As(err, new(*ErrOutcomeUnknown))
}

// Error returns a text such as "apply Deployment.apps default/web: ...".
func (e *Error) Error() string {
	return fmt.Sprintf("%s: %v", describe(e.Verb, e.GroupKind, e.Namespace, e.Name), e.Err)
}

// Unwrap returns the server's answer or the network error.
func (e *Error) Unwrap() error { return e.Err }

// describe returns the verb and the object of a request as text.
func describe(verb string, gk schema.GroupKind, namespace, name string) string {
	words := []string{verb, gk.String()}
	switch {
	case namespace != "" && name != "":
		words = append(words, namespace+"/"+name)
	case name != "":
		words = append(words, name)
	case namespace != "":
		words = append(words, "in namespace "+namespace)
	}
	return strings.Join(words, " ")
}

// ErrNoKind means that the cluster doesn't serve a kind, or not in the requested version. It is
// returned as a pointer.
type ErrNoKind struct { //nolint:errname // the three error types share the prefix Err
	GroupKind schema.GroupKind
	// Version is the requested version. It is empty if any version was acceptable.
	Version string
	// Served lists the versions of the same group that have the kind. The server's
	// preferred version is the first.
	Served []string
	// Spelling is the kind in the letter case that the cluster serves, or "".
	Spelling string
}

// Error names the kind, the version and the served versions.
func (e *ErrNoKind) Error() string {
	gv := schema.GroupVersion{Group: e.GroupKind.Group, Version: e.Version}.String()
	if e.Version == "" {
		gv = "group " + e.GroupKind.Group
		if e.GroupKind.Group == "" {
			gv = "the core group"
		}
		return fmt.Sprintf("no matches for kind %q in %s", e.GroupKind.Kind, gv)
	}
	if e.Spelling != "" {
		return fmt.Sprintf("no matches for kind %q in version %q: kinds are case-sensitive, write %s",
			e.GroupKind.Kind, gv, e.Spelling)
	}
	if len(e.Served) == 0 {
		return fmt.Sprintf("no matches for kind %q in version %q: the cluster does not serve it; check the spelling, or install its CRD",
			e.GroupKind.Kind, gv)
	}
	served := make([]string, len(e.Served))
	for i, v := range e.Served {
		served[i] = schema.GroupVersion{Group: e.GroupKind.Group, Version: v}.String()
	}
	return fmt.Sprintf("no matches for kind %q in version %q: the cluster serves it as %s",
		e.GroupKind.Kind, gv, strings.Join(served, ", "))
}

// ErrUnavailable means that an API group version is registered but can't be reached,
// for example because the Service of an APIService is missing. It is then unknown
// whether objects of that group exist. It is returned as a pointer.
type ErrUnavailable struct { //nolint:errname // the three error types share the prefix Err
	GroupVersion schema.GroupVersion
	// Reason is the error text from the server or from discovery. It may be empty.
	Reason string
}

// Error names the group version.
func (e *ErrUnavailable) Error() string {
	// Without a version, the text of GroupVersion ends with a slash.
	name := strings.TrimSuffix(e.GroupVersion.String(), "/")
	text := fmt.Sprintf("the API %s is registered but unavailable", name)
	if e.Reason != "" {
		text += " (" + e.Reason + ")"
	}
	return text
}

// ErrOutcomeUnknown means that a write got no answer, so it may or may not have succeeded. Callers
// read the object to check. It is returned as a pointer.
type ErrOutcomeUnknown struct{ Err error } //nolint:errname // like the two above

// Error returns the text with the cause.
func (e *ErrOutcomeUnknown) Error() string {
	return fmt.Sprintf("no response, but the change may still have been made: %v", e.Err)
}

// Unwrap returns the cause.
func (e *ErrOutcomeUnknown) Unwrap() error { return e.Err }
