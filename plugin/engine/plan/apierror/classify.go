package apierror

import (
	"errors"
	"slices"
	"strings"

	utilnet "k8s.io/apimachinery/pkg/util/net"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	invalid "k8s.io/apimachinery/pkg/util/validation/field"
)

// Causes returns the causes in a status of the server, or nil.
func Causes(err error) []metav1.StatusCause {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || status.Status().Details == nil {
		return nil
	}
	return status.Status().Details.Causes
}

// IsWholeObject reports whether the field name of a status cause refers to the whole object.
func IsWholeObject(name string) bool { return name == "" || name == "[]" || name == "<nil>" }

// IsNamespaceMissing recognises the answer for an object in a namespace that doesn't exist.
func IsNamespaceMissing(err error) bool {
	var status apierrors.APIStatus
	return apierrors.IsNotFound(err) &&
		errors.As(err, &status) &&
		status.Status().Details != nil &&
		status.Status().Details.Kind == "namespaces"
}

// IsTooLarge reports whether an object exceeded a size limit of the request, the validation or the
// storage. A retry won't help.
func IsTooLarge(err error) bool {
	isTooLargeToSend := apierrors.IsRequestEntityTooLargeError(err) ||
		strings.Contains(err.Error(), "etcdserver: request is too large") ||
		strings.Contains(err.Error(), "trying to send message larger than max")
	if isTooLargeToSend {
		return true
	}
	return slices.ContainsFunc(Causes(err), func(c metav1.StatusCause) bool {
		return string(c.Type) == string(invalid.ErrorTypeTooLong) && IsWholeObject(c.Field)
	})
}

// IsAdmissionDenied reports whether an admission policy or webhook refused the request.
func IsAdmissionDenied(err error) bool {
	return strings.Contains(err.Error(), "ValidatingAdmissionPolicy") ||
		strings.Contains(err.Error(), "admission webhook")
}

// IsDenial reports whether validation or admission refused a write. A webhook that doesn't answer refuses it too.
func IsDenial(err error) bool {
	if apierrors.IsInvalid(err) || apierrors.IsBadRequest(err) || apierrors.IsForbidden(err) {
		return true
	}
	return IsAdmissionDenied(err) || IsTooLarge(err) || strings.Contains(err.Error(), "failed calling webhook")
}

// MentionsImmutable recognises the server's usual messages about immutable fields.
func MentionsImmutable(err error) bool {
	for _, words := range []string{"immutable", "updates to ", "may not be changed", "may not change", "cannot be changed", "cannot change"} {
		if strings.Contains(err.Error(), words) {
			return true
		}
	}
	return false
}

// IsCurable reports whether another object of the run may change the server's refusal. The
// server's own admission plugins judge an object by accounts, classes, quotas and limits. A
// webhook or a policy may wait for its Service or its parameter.
func IsCurable(err error) bool {
	text := err.Error()
	switch {
	case strings.Contains(text, "no params found"):
		return true
	case apierrors.IsInvalid(err), IsNamespaceMissing(err):
		return false
	}
	return slices.ContainsFunc([]string{
		" not found", "no PriorityClass with name", "exceeded quota", "failed quota",
		" per Container is ", " per Pod is ", " per PersistentVolumeClaim is ", "failed calling webhook",
	}, func(words string) bool { return strings.Contains(text, words) })
}

// IsDryRunUnsupported reports whether a webhook with side effects refused a dry-run.
func IsDryRunUnsupported(err error) bool {
	return apierrors.IsBadRequest(err) && strings.Contains(err.Error(), "dry run")
}

// IsPermissionDenied distinguishes a missing permission from a refusal by admission. Both return
// 403.
func IsPermissionDenied(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), " cannot ") && !IsAdmissionDenied(err)
}

// IsEscalation reports whether the user lacks the rights that a role or a binding would grant.
func IsEscalation(err error) bool {
	return apierrors.IsForbidden(err) && strings.Contains(err.Error(), "attempting to grant RBAC permissions")
}

// IsWebhookFailure recognises webhooks that didn't answer. A denial is an answer.
func IsWebhookFailure(err error) bool {
	text := err.Error()
	return strings.Contains(text, "failed calling webhook") ||
		(strings.Contains(text, "conversion webhook for") && strings.Contains(text, "failed"))
}

// IsTimeout reports whether the server, or a webhook behind it, didn't answer in time. A later request may succeed.
func IsTimeout(err error) bool {
	if apierrors.IsTimeout(err) || apierrors.IsServerTimeout(err) || utilnet.IsTimeout(err) {
		return true
	}
	text := strings.ToLower(err.Error())
	return IsWebhookFailure(err) && (strings.Contains(text, "deadline exceeded") || strings.Contains(text, "timeout exceeded"))
}
