package runtime

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
)

// cleanUpAtStart cleans up after earlier processes before anything is scheduled. It uninstalls
// releases of this controller that have no Application, each in its own queue. It deletes
// bundles without an Application, and temporary files of killed processes.
func (r *Runtime) cleanUpAtStart(ctx context.Context, applications []Desired) error {
	if r.Guest {
		return nil
	}
	if err := r.disk.scratch.deleteAbandoned(r.Log); err != nil {
		r.Log.Warn("can't clean up everything that killed controllers left behind", "error", err.Error())
	}
	wanted := map[string]bool{}
	for _, d := range applications {
		wanted[d.InstanceName()] = true
	}
	found, err := r.Releases.Installed(ctx)
	if err != nil {
		return fmt.Errorf("find releases without an Application: %w", err)
	}
	for _, f := range found {
		name := api.InstanceName(f.Namespace, f.Instance)
		if wanted[name] || !r.manages(f.Namespace) {
			continue
		}
		if err := r.removeAbandoned(ctx, f); err != nil {
			return err
		}
	}
	return r.deleteStaleFiles(wanted)
}

// removeAbandoned uninstalls a release without an Application, unless it has claims. After a restore
// from a backup, the Application may still come, and needs the Secrets of the release too.
func (r *Runtime) removeAbandoned(ctx context.Context, f release.Found) error {
	name := api.InstanceName(f.Namespace, f.Instance)
	if f.IsDev { // it may run on another machine
		r.Log.Info(`keeping an instance of "packages dev": it is removed when that command ends without --keep`, "application", name)
		return nil
	}
	hasClaims, err := r.Releases.HasClaims(ctx, f.Namespace, f.Instance)
	switch {
	case err != nil:
		r.Log.Warn("keeping a release that has no Application, because it can't be read", "application", name, "error", err.Error())
	case hasClaims:
		r.Log.Warn("keeping a release that has no Application, because it has PVCs: to uninstall it, create the Application and delete it", "application", name)
	default:
		r.Log.Info("uninstalling a release that has no Application", "application", name)
		_, err := r.Remove(Desired{Namespace: f.Namespace, Name: f.Instance})
		return err
	}
	return nil
}

// deleteStaleFiles deletes links of applications that no longer exist, and bundles without links.
func (r *Runtime) deleteStaleFiles(wanted map[string]bool) error {
	names, err := r.disk.listLinked()
	if err != nil {
		return err
	}
	var faults []error
	for _, name := range names {
		namespace, _, ok := api.SplitInstanceName(name)
		if !wanted[name] && (!ok || r.manages(namespace)) {
			faults = append(faults, r.disk.remove(name))
		}
	}
	return errors.Join(append(faults, r.disk.deleteUnused(r.inUse()))...)
}
