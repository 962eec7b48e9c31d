package controller

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/update"
)

// heldPause is the time between two checks of an update that is held back.
const heldPause = 15 * time.Second

// listVersions returns the versions of an Application's package by name. Don't change them.
func (r *applications) listVersions(ctx context.Context, app *api.Application) (map[string]*api.ApplicationPackageVersion, error) {
	list, out := &api.ApplicationPackageVersionList{}, map[string]*api.ApplicationPackageVersion{}
	err := r.client.List(ctx, list, client.MatchingFields{packageIndex: app.Spec.PackageName}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("list the versions of package %s: %w", app.Spec.PackageName, err)
	}
	for i := range list.Items {
		if v := &list.Items[i]; v.Spec.PackageRepositoryName == app.Spec.Repository() {
			out[v.Spec.PackageVersion] = v
		}
	}
	return out, nil
}

// planUpdate writes status.update, and notes in the store whether the update is held back.
func (r *applications) planUpdate(ctx context.Context, app *api.Application) error {
	published, err := r.listVersions(ctx, app)
	if err != nil {
		return err
	}
	versions, base, conditions := update.Versions{}, app.DeepCopy(), app.Status.Conditions
	for name, v := range published {
		versions[name] = update.ReadVersion(v)
	}
	settled := meta.IsStatusConditionTrue(conditions, status.ExternalReady) && !meta.IsStatusConditionFalse(conditions, status.ExternalUpdateInstalled)
	app.Status.Update = versions.Status(app, settled && app.Spec.Maintenance == "")
	if !equality.Semantic.DeepEqual(base.Status.Update, app.Status.Update) {
		if err := r.client.Status().Patch(ctx, app, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})); err != nil {
			return fmt.Errorf("write the update plan of Application %s/%s: %w", app.Namespace, app.Name, err)
		}
	}
	name := api.InstanceName(app.Namespace, app.Name)
	if reason, message := r.obstacle(app, published[app.InstalledVersion()], published[app.TargetVersion()]); reason != "" {
		r.store.Set(name, status.False(status.UpdateAllowed, reason, message))
	} else if r.isHeld(app) {
		r.store.Forget(name, status.UpdateAllowed)
	}
	return nil
}

// obstacle returns why an update must not start. An update that has started continues.
func (r *applications) obstacle(app *api.Application, from, to *api.ApplicationPackageVersion) (reason, message string) {
	name := api.InstanceName(app.Namespace, app.Name)
	known, _ := r.store.Get(name)
	if from == nil || to == nil || from == to || known.Version == to.Spec.PackageVersion {
		return "", ""
	}
	if refusal := update.Check(update.ReadVersion(from), update.ReadVersion(to)); refusal.Declared {
		return status.ReasonIncompatibleVersion, refusal.Text
	}
	if !app.Spec.Update.Automatic() || known.Version == "" && status.UpdateHasStarted(app.Status.Conditions) {
		return "", ""
	}
	if d := r.runtime.Requirements(name, admission.ReadRequirements(to)); !d.Enabled() {
		return status.ExternalRequirementsUnmet, d.Message
	}
	now := r.clock.Now()
	switch start := update.NextStart(app.Spec.Update.Windows, now); {
	case start.Equal(now) || app.Annotations[api.AnnotationApplyNow] == to.Spec.PackageVersion:
		return "", ""
	case start.IsZero():
		return status.ReasonWaitingWindow, "no update window ever opens"
	default:
		return status.ReasonWaitingWindow, "the next update window opens at " + start.Format(time.RFC3339)
	}
}

func (r *applications) isHeld(app *api.Application) bool {
	known, _ := r.store.Get(api.InstanceName(app.Namespace, app.Name))
	return known.Failed(status.UpdateAllowed)
}

// versionToRun returns the target version, or the installed one if the update must not start.
func (r *applications) versionToRun(app *api.Application) string {
	removed := !app.DeletionTimestamp.IsZero() && app.Spec.Update.Automatic()
	if installed := app.InstalledVersion(); installed != "" && (r.isHeld(app) || removed) {
		return installed
	}
	return app.TargetVersion()
}
