package cluster

import (
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// Reading is what the result of a read means for a check that needs it.
type Reading int

const (
	// ReadAnswered means that the check has its facts. A kind that the cluster lacks has no objects.
	ReadAnswered Reading = iota
	// ReadDenied means that the user lacks a right. The check reports "not checked", and the run continues.
	ReadDenied
	// ReadFailed means that a later run may get the answer. Until then, nothing that depends on the check happens.
	ReadFailed
)

// JudgeRead decides what the error of a read means. It is the only place that does.
func JudgeRead(err error) Reading {
	var request *Error
	var unavailable *ErrUnavailable
	isRequest := errors.As(err, &request)
	switch {
	case err == nil:
		return ReadAnswered
	case isMiss(err) && !isRequest: // a proxy may answer 404 for any kind, so only discovery counts
		return ReadAnswered
	case isRequest && storesNothing(request.GroupKind.Group):
		return ReadAnswered
	case errors.As(err, &unavailable) && storesNothing(unavailable.GroupVersion.Group):
		return ReadAnswered
	case apierrors.IsForbidden(err):
		return ReadDenied
	}
	return ReadFailed
}

// IsFailedRead reports whether JudgeRead returns ReadFailed.
func IsFailedRead(err error) bool { return JudgeRead(err) == ReadFailed }

// storesNothing reports whether an API group computes its answers. Such APIs are often unavailable.
func storesNothing(group string) bool { return strings.HasSuffix(group, "metrics.k8s.io") }
