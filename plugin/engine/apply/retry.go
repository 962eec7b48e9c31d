package apply

import (
	"errors"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// maxInternalErrors limits the attempts at an object after internal errors of the server.
const maxInternalErrors = 4

// maxDenialsAfterScan gives the packages controller about 20 seconds to load the versions that a scan has found.
const maxDenialsAfterScan = 10

// maxStaleRefusals gives the caches of admission and the quota controller about 11 seconds to follow a write.
const maxStaleRefusals = 8

// failure classifies the error of a request.
type failure int

const (
	failureFinal     failure = iota
	failureTemporary         // another attempt may succeed, often after other objects of the run
	failureConflict          // another manager owns a field
)

// classify decides what an error means for the object. The cluster client has already repeated
// requests after status 429, lost connections and changes of leader.
func (a attempt) classify(o *plan.Object, err error) failure {
	_, ownKind := a.definitions[o.Ref.GroupKind()]
	switch {
	case isFieldConflict(err):
		return failureConflict
	case o.Handover.HasWait(plan.ForExclusive) && a.tries >= maxStaleRefusals: // its host has no owner meanwhile
		return failureFinal
	case apierror.IsWebhookFailure(err), isQuotaConflict(err), a.mayBeStale(o, err):
		return failureTemporary
	case ownKind && (isUnserved(err) || isUnavailable(err)):
		return failureTemporary
	case a.namespaces[o.Ref.Namespace] && isFreshNamespace(err):
		return failureTemporary
	case apierror.IsAdmissionDenied(err) && a.tries < maxDenialsAfterScan && a.writesRepository(o):
		return failureTemporary
	case apierror.IsTooLarge(err):
		return failureFinal
	case serverStatus(err).Code >= 500 && a.tries < maxInternalErrors:
		return failureTemporary
	default:
		return failureFinal
	}
}

// writesRepository reports whether an object is an Application whose PackageRepository the run may write.
func (a attempt) writesRepository(o *plan.Object) bool {
	return kinds.IsApplication(o.Ref) && slices.ContainsFunc(a.plan.Objects, func(other *plan.Object) bool {
		return other.Op.Writes() && kinds.MayUseRepository(o.Desired.Body, other.Ref)
	})
}

// backoff is the pause before the next attempt. It is short at first, since a new kind or
// namespace is usually available within moments.
func backoff(tries int) time.Duration {
	return min(100*time.Millisecond<<min(tries-1, 10), 5*time.Second)
}

// isQuotaConflict recognises a version conflict on a ResourceQuota, which isn't about the object.
func isQuotaConflict(err error) bool {
	return apierrors.IsConflict(err) && strings.Contains(err.Error(), "Operation cannot be fulfilled on resourcequotas")
}

// isUnserved reports whether the server doesn't know the kind, or not yet.
func isUnserved(err error) bool {
	if meta.IsNoMatchError(err) || isNoKind(err) {
		return true
	}
	return apierrors.IsNotFound(err) &&
		strings.Contains(err.Error(), "the server could not find the requested resource")
}

// isFreshNamespace recognises errors in a namespace that was just created: the caches of
// admission plugins don't have it yet, or its default ServiceAccount is missing.
func isFreshNamespace(err error) bool {
	if apierrors.IsNotFound(err) {
		return apierror.IsNamespaceMissing(err)
	}
	if !apierrors.IsForbidden(err) || apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
		return false
	}
	text := err.Error()
	return (strings.Contains(text, "namespace") && strings.Contains(text, "not found")) ||
		strings.Contains(text, "error looking up service account")
}

// isFieldConflict recognises a conflict with another field manager, as opposed to one between
// versions.
func isFieldConflict(err error) bool {
	return apierrors.IsConflict(err) && apierrors.HasStatusCause(err, metav1.CauseTypeFieldManagerConflict)
}

// serverStatus returns the server's answer; empty for any other error.
func serverStatus(err error) metav1.Status {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		return status.Status()
	}
	return metav1.Status{}
}

// isNoKind reports whether the cluster doesn't serve a kind.
func isNoKind(err error) bool {
	var none *cluster.ErrNoKind
	return errors.As(err, &none)
}

// isUnavailable reports whether a kind is registered, but its API server can't be reached. Then
// nothing is known about its objects.
func isUnavailable(err error) bool {
	var broken *cluster.ErrUnavailable
	return errors.As(err, &broken)
}
