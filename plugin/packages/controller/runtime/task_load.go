package runtime

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/hookstate"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/lifecycle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
)

// load reads the bundle and runs its hooks to get their configuration. With register, it
// also checks that the scheduler accepts the application.
func (r *Runtime) load(a *app, register bool) task {
	return task{name: "Load", of: status.Loaded, reason: status.ReasonLoadFailed, do: func(ctx context.Context) error {
		v := r.view(a)
		if v.dir == "" {
			return errors.New("the package has not been downloaded")
		}
		loaded, err := r.open(ctx, v)
		if _, isMissing := errors.AsType[*hook.InterpreterError](err); isMissing {
			return withReason(status.Loaded, status.ReasonInterpreterNotFound, err)
		}
		if err != nil {
			return err
		}
		if register {
			if err := r.register(a, loaded); err != nil {
				return errors.Join(withReason(status.Loaded, status.ReasonDependencyCycle, err), loaded.Close())
			}
		}
		if err := r.replacePackage(a, loaded); err != nil {
			return err
		}
		for _, warning := range loaded.Warnings() {
			r.Log.Warn("package warning", "application", a.name, "warning", warning)
		}
		r.Store.Set(a.name, status.True(status.Loaded))
		return nil
	}}
}

func (r *Runtime) open(ctx context.Context, v view) (*instance.Instance, error) {
	d := v.desired
	loaded, err := instance.Load(ctx, &r.bundles, v.dir, d.Version, instance.Options{
		Namespace:    d.Namespace,
		Name:         d.Name,
		Hooks:        r.Options.Run,
		Masker:       r.Masker,
		Tracker:      v.tracker,
		ShowsSecrets: r.ShowsSecrets,
	})
	if err != nil {
		return nil, err
	}
	name := loaded.Definition().Name
	if name != d.Package {
		return nil, errors.Join(fmt.Errorf("package.yaml: name: wanted %s, found %s", d.Package, name), loaded.Close())
	}
	return loaded, nil
}

// schedulerNode returns the scheduler's node for an application.
func (r *Runtime) schedulerNode(a *app, loaded *instance.Instance) schedule.Node {
	definition := loaded.Definition()
	if r.Guest {
		definition.Requirements = bundle.Requirements{}
	}
	return schedule.Node{
		Kind:         schedule.Application,
		Name:         a.name,
		Version:      definition.Version,
		Order:        schedule.ApplicationOrder,
		Requirements: definition.Requirements,
		Installed:    a.desired.Installed && a.desired.AppliedVersion == a.desired.Version,
	}
}

// register checks whether the scheduler would accept the application.
func (r *Runtime) register(a *app, loaded *instance.Instance) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.scheduler.Check(r.schedulerNode(a, loaded))
}

// schedule adds the application to the scheduler. The caller holds Runtime.mu.
func (r *Runtime) schedule(a *app) {
	events, err := r.scheduler.Put(r.schedulerNode(a, a.loaded))
	if err != nil {
		r.Log.Error("can't schedule the application", "application", a.name, "error", err.Error())
		return
	}
	r.dispatch(events)
}

// replacePackage replaces the loaded package. It deletes the previous bundle if no application
// uses it.
func (r *Runtime) replacePackage(a *app, loaded *instance.Instance) error {
	before := r.takeLoaded(a)
	r.updateHooks(a, func() {
		a.loaded = loaded
		a.stale = false
		a.acts = nil
		a.renderError = ""
		a.hooks = hookstate.New(loaded.Hooks())
		if a.machine.State() == lifecycle.Removing {
			a.hooks.Stop()
		}
	})
	if r.Guest { // the operations of the previous save would explain a failure of this one
		r.Store.Track(a.name, api.Tracking{})
	}
	if before == nil {
		return nil // preflight has already deleted unused bundles
	}
	err := before.Close()
	if before.Dir() != loaded.Dir() {
		err = errors.Join(err, r.disk.deleteUnused(r.inUse()))
	}
	if err != nil {
		r.Log.Warn("can't delete unused bundles", "application", a.name, "error", err.Error())
	}
	return nil
}

// inUse lists the directories of bundles that are loaded or about to be loaded.
func (r *Runtime) inUse() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var all []string
	for _, a := range r.apps {
		all = append(all, a.dir)
		if a.loaded != nil {
			all = append(all, a.loaded.Dir())
		}
	}
	return all
}
