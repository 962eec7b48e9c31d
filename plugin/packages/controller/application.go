package controller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/catalog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// applications reconciles Applications: it submits them to the Runtime and writes their
// status.
type applications struct {
	masker mask.Masker
	client client.Client
	// uncached reads the schemas of versions, which the cache omits.
	uncached      client.Reader
	runtime       Runtime
	store         *status.Store
	gauge         *maintenanceGauge
	quota         *SettingsQuota
	findInstalled func(context.Context, *api.Application) (string, error)
	scans         freshScans
	clock         clock.PassiveClock
	log           *slog.Logger
}

// Reconcile handles one Application.
func (r *applications) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	app := &api.Application{}
	err := r.client.Get(ctx, request.NamespacedName, app)
	if apierrors.IsNotFound(err) {
		return reconcile.Result{}, r.handleMissing(ctx, request.NamespacedName)
	}
	if err != nil {
		return reconcile.Result{}, fmt.Errorf("get Application %s: %w", request, err)
	}
	if !app.DeletionTimestamp.IsZero() {
		return reconcile.Result{}, r.remove(ctx, app)
	}
	if controllerutil.ContainsFinalizer(app, api.FinalizerApplication) {
		return r.submit(ctx, app)
	}
	base := app.DeepCopy()
	controllerutil.AddFinalizer(app, api.FinalizerApplication)
	err = r.client.Patch(ctx, app, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}))
	if err != nil {
		return reconcile.Result{}, ignoreStale(fmt.Errorf("add the finalizer to Application %s: %w", request, err))
	}
	return r.submit(ctx, app)
}

// ignoreStale drops the error of a patch if the object was changed or deleted since it was
// read. The watch delivers that change and triggers the next reconcile.
func ignoreStale(err error) error {
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// submit calls submitDesired once the Application has a repository.
func (r *applications) submit(ctx context.Context, app *api.Application) (reconcile.Result, error) {
	r.gauge.set(app)
	ambiguous, err := r.chooseRepository(ctx, app)
	if err != nil {
		return reconcile.Result{}, ignoreStale(err)
	}
	if ambiguous != nil {
		r.store.Set(api.InstanceName(app.Namespace, app.Name), *ambiguous)
		return reconcile.Result{}, r.writeStatus(ctx, app)
	}
	return r.submitDesired(ctx, app)
}

// submitDesired passes the desired state to the Runtime and writes the status.
func (r *applications) submitDesired(ctx context.Context, app *api.Application) (reconcile.Result, error) {
	name := api.InstanceName(app.Namespace, app.Name)
	if err := r.planUpdate(ctx, app); err != nil {
		return reconcile.Result{}, ignoreStale(err)
	}
	desired, missing, err := r.desiredState(ctx, app)
	if err != nil {
		return reconcile.Result{}, err
	}
	if missing != nil && !r.isLoaded(app) {
		if desired.Installed {
			r.runtime.Keep(desired)
		}
		nextLook, searchErr := r.searchVersion(ctx, app, desired, missing)
		r.store.Set(name, *missing)
		if err := errors.Join(searchErr, r.writeStatus(ctx, app)); err != nil {
			return reconcile.Result{}, err
		}
		return reconcile.Result{RequeueAfter: nextLook}, nil
	}
	if missing != nil && missing.Reason == status.ReasonRepositoryUnknown {
		return reconcile.Result{}, r.writeStatus(ctx, app) // keep the installed version as it is: the registry settings are unknown
	}
	var full *QuotaError
	err = r.takeSettings(ctx, app, desired)
	if errors.As(err, &full) {
		return reconcile.Result{RequeueAfter: quotaPause}, r.refuseSettings(ctx, app, desired, full)
	} else if err != nil {
		return reconcile.Result{}, err
	}
	known, ok := r.store.Get(name)
	if ok && known.Is(status.Pending) {
		r.store.Set(name, status.False(status.Pending, "", ""))
	}
	if err := r.runtime.Update(desired); err != nil {
		return reconcile.Result{}, fmt.Errorf("submit Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	err = r.writeStatus(ctx, app)
	if err != nil {
		return reconcile.Result{}, err
	}
	if !r.waitsForTarget(app) {
		return reconcile.Result{}, nil
	}
	return reconcile.Result{RequeueAfter: heldPause}, nil
}

// isLoaded reports whether the desired version is already loaded. In that case, the state of the
// repository doesn't matter.
func (r *applications) isLoaded(app *api.Application) bool {
	known, ok := r.store.Get(api.InstanceName(app.Namespace, app.Name))
	return ok && known.Version == r.versionToRun(app) && known.Is(status.Loaded)
}

// desiredState returns the desired state of an Application. The condition says which package,
// version or repository is missing, and is nil if all exist.
func (r *applications) desiredState(ctx context.Context, app *api.Application) (Desired, *status.Condition, error) {
	published, err := r.listVersions(ctx, app)
	if err != nil {
		return Desired{}, nil, err
	}
	s := app.Spec
	d := Desired{
		Namespace:     app.Namespace,
		Name:          app.Name,
		Repository:    app.Repository(),
		Package:       s.PackageName,
		Version:       r.versionToRun(app),
		Format:        max(s.SettingsVersion, 1),
		AppliedFormat: published[app.InstalledVersion()].SettingsVersion(),
		Sizes:         s.DeepCopy().ResourceRequests,
		Maintenance:   s.Maintenance == api.NoResourceReconciliation,
		Retry:         app.Annotations[api.AnnotationRetry],
		UID:           app.UID,
		IsAutomatic:   r.versionToRun(app) != s.PackageVersion,
	}
	if s.Settings != nil && len(s.Settings.Raw) > 0 {
		settings, err := object.DecodeJSON(s.Settings.Raw)
		if err != nil {
			return d, nil, fmt.Errorf("settings of Application %s/%s: not a JSON object", app.Namespace, app.Name)
		}
		d.Settings = settings
	}
	c := app.Status.CurrentVersion
	last := app.Status.LastAppliedConfiguration
	if c != nil && last != nil {
		applied, err := object.DecodeJSON(last.Raw)
		if err != nil {
			return d, nil, fmt.Errorf("lastAppliedConfiguration of Application %s/%s: not a JSON object",
				app.Namespace, app.Name)
		}
		d.Applied = applied
		d.AppliedVersion = c.Version
		d.Installed = meta.IsStatusConditionTrue(app.Status.Conditions, status.ExternalInstalled)
	}
	repository := &api.PackageRepository{}
	err = r.client.Get(ctx, types.NamespacedName{Name: d.Repository}, repository)
	switch {
	case apierrors.IsNotFound(err):
		return d, pendingCondition(status.ReasonRepositoryUnknown, "PackageRepository %s not found", d.Repository), nil
	case err != nil:
		return d, nil, fmt.Errorf("get PackageRepository %s: %w", d.Repository, err)
	}
	d.Registry = repository.Spec.Registry
	missing, err := r.checkAvailable(ctx, d)
	if missing != nil && hasScanFailed(repository) {
		missing.Message = fmt.Sprintf(`the last scan of the repository failed (see "kubectl describe packagerepository %s"): %s`,
			d.Repository, missing.Message)
		missing.Tip = "Fix the PackageRepository. Its status has the error of the last scan."
	}
	return d, missing, err
}

func hasScanFailed(p *api.PackageRepository) bool {
	return meta.IsStatusConditionFalse(p.Status.Conditions, api.ConditionLastScanSucceeded)
}

// checkAvailable returns a condition if the package or version doesn't exist or its metadata isn't
// loaded. Admission refuses such an Application too.
func (r *applications) checkAvailable(ctx context.Context, d Desired) (*status.Condition, error) {
	name := api.VersionName(d.Repository, d.Package, d.Version)
	version := &api.ApplicationPackageVersion{}
	err := r.client.Get(ctx, types.NamespacedName{Name: name}, version)
	if err == nil {
		s := version.Spec
		if s.PackageRepositoryName != d.Repository || s.PackageName != d.Package || s.PackageVersion != d.Version {
			return pendingCondition(status.ReasonVersionNotFound, "%s", (&takenError{name: name, by: s}).Error()), nil
		}
		if c, ok := isUsable(version); !ok {
			return pendingCondition(status.ReasonVersionDraft, "the metadata of ApplicationPackageVersion %s is not loaded%s", name, c), nil
		}
		return nil, nil //nolint:nilnil // nothing is missing
	}
	if !apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("get ApplicationPackageVersion %s: %w", name, err)
	}
	err = r.client.Get(ctx, types.NamespacedName{Name: d.Package}, &api.ApplicationPackage{})
	switch {
	case apierrors.IsNotFound(err):
		return pendingCondition(status.ReasonPackageNotFound, "ApplicationPackage %s not found", d.Package), nil
	case err != nil:
		return nil, fmt.Errorf("get ApplicationPackage %s: %w", d.Package, err)
	}
	hint, err := r.otherVersions(ctx, d)
	if err != nil {
		return nil, err
	}
	return pendingCondition(status.ReasonVersionNotFound, "repository %s has no version %s of package %s%s",
		d.Repository, d.Version, d.Package, hint), nil
}

// otherVersions returns the end of a message about a missing version. It suggests the same version
// with a "v", or the version of a package directory.
func (r *applications) otherVersions(ctx context.Context, d Desired) (string, error) {
	all := &api.ApplicationPackageVersionList{}
	err := r.client.List(ctx, all, client.MatchingLabels{
		api.LabelRepository: d.Repository,
		api.LabelPackage:    d.Package,
	})
	if err != nil {
		return "", fmt.Errorf("list the versions of package %s: %w", d.Package, err)
	}
	for _, v := range all.Items {
		if v.Spec.PackageVersion == catalog.DevVersion || v.Spec.PackageVersion == "v"+d.Version {
			return "; did you mean " + v.Spec.PackageVersion + "?", nil
		}
	}
	return "", nil
}

func pendingCondition(reason, format string, args ...any) *status.Condition {
	c := status.TrueBecause(status.Pending, reason, fmt.Sprintf(format, args...))
	return &c
}

// isUsable reports whether a version can be used. If not, why is a suffix for a message.
func isUsable(v *api.ApplicationPackageVersion) (why string, ok bool) {
	c := meta.FindStatusCondition(v.Status.Conditions, api.ConditionMetadataLoaded)
	_, draft := v.Labels[api.LabelDraft]
	if !draft && c != nil && c.Status == metav1.ConditionTrue {
		return "", true
	}
	if c != nil && c.Status != metav1.ConditionTrue {
		return ": " + c.Reason + ": " + c.Message, false
	}
	return " yet", false
}

// remove uninstalls an Application. It removes the finalizer once everything is deleted.
func (r *applications) remove(ctx context.Context, app *api.Application) error {
	if !controllerutil.ContainsFinalizer(app, api.FinalizerApplication) {
		return nil
	}
	desired, _, err := r.desiredState(ctx, app)
	if err != nil {
		return err
	}
	desired.KeepsData, err = isDefinitionDeleted(ctx, r.uncached)
	if err != nil {
		return err
	}
	done, err := r.runtime.Remove(desired)
	if err != nil {
		return fmt.Errorf("remove Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	if !done {
		return r.writeStatus(ctx, app)
	}
	base := app.DeepCopy()
	controllerutil.RemoveFinalizer(app, api.FinalizerApplication)
	err = r.client.Patch(ctx, app, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}))
	switch {
	case apierrors.IsConflict(err):
		return ignoreStale(err) // the finalizer is still there, so the next reconcile tries again
	case client.IgnoreNotFound(err) != nil:
		return fmt.Errorf("remove the finalizer from Application %s/%s: %w", app.Namespace, app.Name, err)
	}
	r.log.Info("application removed", "application", desired.InstanceName())
	r.gauge.forget(app.Namespace, app.Name)
	r.store.Delete(desired.InstanceName())
	return nil
}

// handleMissing handles an Application that no longer exists. If another user removed its
// finalizer, its remaining objects are deleted here.
func (r *applications) handleMissing(ctx context.Context, of types.NamespacedName) error {
	r.gauge.forget(of.Namespace, of.Name)
	r.scans.forget(of)
	name := api.InstanceName(of.Namespace, of.Name)
	if _, known := r.store.Get(name); !known {
		return nil
	}
	keepsData, err := isDefinitionDeleted(ctx, r.uncached)
	if err != nil {
		return err
	}
	done, err := r.runtime.Remove(Desired{Namespace: of.Namespace, Name: of.Name, KeepsData: keepsData})
	if err != nil {
		return fmt.Errorf("delete the remaining objects of Application %s: %w", of, err)
	}
	if done {
		r.store.Delete(name)
	}
	return nil
}
