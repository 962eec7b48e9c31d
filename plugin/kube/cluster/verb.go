package cluster

import "net/http"

// verb is the operation of a request. It decides which failures can be retried.
type verb int

const (
	verbGet verb = iota
	verbList
	verbWatch
	verbDiscover
	verbApply
	verbCreate
	verbUpdate
	// verbPatch is a patch that has the same result if it is repeated.
	verbPatch
	// verbPatchOnce is a patch that could do harm if it is performed twice.
	verbPatchOnce
	verbDelete
)

// String returns the name for error messages.
func (v verb) String() string {
	switch v {
	case verbGet:
		return "get"
	case verbList:
		return "list"
	case verbWatch:
		return "watch"
	case verbDiscover:
		return "discover"
	case verbApply:
		return "apply"
	case verbCreate:
		return "create"
	case verbUpdate:
		return "update"
	case verbPatch, verbPatchOnce:
		return "patch"
	default:
		return "delete"
	}
}

// method returns the HTTP method.
func (v verb) method() string {
	switch v {
	case verbApply, verbPatch, verbPatchOnce:
		return http.MethodPatch
	case verbCreate:
		return http.MethodPost
	case verbUpdate:
		return http.MethodPut
	case verbDelete:
		return http.MethodDelete
	default:
		return http.MethodGet
	}
}

// writes reports whether the verb changes the cluster.
func (v verb) writes() bool { return v >= verbApply }
