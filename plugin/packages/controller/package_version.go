package controller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/catalog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/scan"
)

// versions reconciles ApplicationPackageVersions: it loads their metadata and lists the
// Applications that use them.
type versions struct {
	client client.Client
	open   func(api.RegistrySpec) (catalog.Catalog, error)
	gate   *workerLimit
	// limit is the timeout for the metadata of one version.
	limit time.Duration
	log   *slog.Logger
}

// Reconcile handles one version.
func (r *versions) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	v := &api.ApplicationPackageVersion{}
	if err := r.client.Get(ctx, request.NamespacedName, v); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	users, err := findUsers(ctx, r.client, versionIndex, v.Name)
	if err != nil {
		return reconcile.Result{}, err
	}
	err = r.updateFinalizer(ctx, v, len(users) > 0)
	if err != nil || !v.DeletionTimestamp.IsZero() {
		return reconcile.Result{}, ignoreStale(err)
	}
	return reconcile.Result{}, r.load(ctx, request, v, users)
}

// updateFinalizer adds a finalizer to a version that is in use, and removes it from an unused one.
func (r *versions) updateFinalizer(ctx context.Context, v *api.ApplicationPackageVersion, used bool) error {
	base := v.DeepCopy()
	var changed bool
	if used {
		changed = v.DeletionTimestamp.IsZero() && controllerutil.AddFinalizer(v, api.FinalizerVersionUsed)
	} else {
		changed = controllerutil.RemoveFinalizer(v, api.FinalizerVersionUsed)
	}
	if !changed {
		return nil
	}
	err := r.client.Patch(ctx, v, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("update the finalizer of ApplicationPackageVersion %s: %w", v.Name, err)
	}
	return nil
}

// load loads the metadata of a draft. An error is also written to the condition.
func (r *versions) load(
	ctx context.Context, request reconcile.Request, v *api.ApplicationPackageVersion, users []api.InstanceRef,
) error {
	base := v.DeepCopy()
	v.Status.UsedBy = users
	v.Status.UsedByCount = len(users)
	v.Status.ObservedGeneration = v.Generation
	_, done := isUsable(v)
	var loadErr error
	if !done {
		leave, ok := r.gate.tryAcquire(v.Spec.PackageRepositoryName, request)
		if !ok {
			return nil // the gate queues the request again
		}
		loadErr = r.fetch(ctx, v)
		leave()
	}
	if !equality.Semantic.DeepEqual(base.Status, v.Status) {
		err := r.client.Status().Patch(ctx, v, client.MergeFrom(base))
		if isTooLarge(err) {
			loadErr = err
			err = r.reportTooLarge(ctx, v, base)
		}
		if client.IgnoreNotFound(err) != nil {
			return errors.Join(loadErr, fmt.Errorf("write the status of ApplicationPackageVersion %s: %w", v.Name, err))
		}
	}
	_, draft := v.Labels[api.LabelDraft]
	if loadErr != nil || done || !draft {
		return loadErr
	}
	// The draft label is removed last, so that a version without it has a complete status.
	base = v.DeepCopy()
	delete(v.Labels, api.LabelDraft)
	err := r.client.Patch(ctx, v, client.MergeFrom(base))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("remove the draft label from ApplicationPackageVersion %s: %w", v.Name, err)
	}
	r.log.Info("version metadata loaded", "version", v.Name)
	return nil
}

// reportTooLarge reports that the metadata of a version is too large for the server. The
// version stays a draft.
func (r *versions) reportTooLarge(ctx context.Context, v, base *api.ApplicationPackageVersion) error {
	v.Status.PackageMetadata = base.Status.PackageMetadata
	v.Status.PackageSchemas = base.Status.PackageSchemas
	meta.SetStatusCondition(&v.Status.Conditions, metav1.Condition{
		Type:               api.ConditionMetadataLoaded,
		Status:             metav1.ConditionFalse,
		Reason:             api.ReasonFetchingRelease,
		ObservedGeneration: v.Generation,
		Message:            "the descriptions, changelog and schemas are too large for a Kubernetes object",
	})
	return r.client.Status().Patch(ctx, v, client.MergeFrom(base))
}

// fetch writes the metadata to the status, and a condition that says whether that
// succeeded.
func (r *versions) fetch(ctx context.Context, v *api.ApplicationPackageVersion) error {
	reason, err := r.loadMetadata(ctx, v)
	c := metav1.Condition{
		Type:               api.ConditionMetadataLoaded,
		Status:             metav1.ConditionTrue,
		Reason:             api.ConditionMetadataLoaded,
		ObservedGeneration: v.Generation,
	}
	if err != nil {
		c.Status = metav1.ConditionFalse
		c.Reason = reason
		c.Message = err.Error()
	}
	meta.SetStatusCondition(&v.Status.Conditions, c)
	return err
}

// loadMetadata loads the metadata from the registry. The reason is for the condition.
func (r *versions) loadMetadata(ctx context.Context, v *api.ApplicationPackageVersion) (reason string, err error) {
	repository := &api.PackageRepository{}
	if err := r.client.Get(ctx, types.NamespacedName{Name: v.Spec.PackageRepositoryName}, repository); err != nil {
		if apierrors.IsNotFound(err) {
			err = fmt.Errorf("PackageRepository %s not found", v.Spec.PackageRepositoryName)
		}
		return api.ReasonGetRepository, err
	}
	c, err := r.open(repository.Spec.Registry)
	if err != nil {
		return api.ReasonGetRegistryClient, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, r.limit, fmt.Errorf("repository %s didn't return the metadata within %s",
		repository.Name, r.limit))
	defer cancel()
	m, err := c.Metadata(ctx, v.Spec.PackageName, v.Spec.PackageVersion)
	if err != nil {
		return api.ReasonGetImage, err
	}
	metadata, schemas, err := scan.Metadata(m)
	if err != nil {
		return api.ReasonFetchingRelease, err
	}
	v.Status.PackageMetadata = metadata
	v.Status.PackageSchemas = schemas
	return "", nil
}

// findUsers returns the Applications that an index has for a name, sorted.
func findUsers(ctx context.Context, c client.Client, index, name string) ([]api.InstanceRef, error) {
	list := &api.ApplicationList{}
	// Only names are read. Copying a thousand Applications for each change would take most
	// of the time.
	if err := c.List(ctx, list, client.MatchingFields{index: name}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list the Applications of %s: %w", name, err)
	}
	var users []api.InstanceRef
	for i := range list.Items {
		users = append(users, api.InstanceRef{Namespace: list.Items[i].Namespace, Name: list.Items[i].Name})
	}
	slices.SortFunc(users, func(a, b api.InstanceRef) int {
		if a.Namespace != b.Namespace {
			return compare(a.Namespace, b.Namespace)
		}
		return compare(a.Name, b.Name)
	})
	return users, nil
}
