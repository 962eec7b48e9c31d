package runtime

import (
	"context"
	"errors"
)

// undeploy releases the package and deletes its files.
func (r *Runtime) undeploy(a *app) task {
	return task{name: "Undeploy", do: func(ctx context.Context) error {
		if err := r.stopHooks(ctx, a); err != nil {
			return err
		}
		var err error
		loaded := r.takeLoaded(a)
		if loaded != nil {
			err = loaded.Close()
		}
		r.set(func() { a.dir = "" })
		return errors.Join(err, r.disk.remove(a.name), r.disk.deleteUnused(r.inUse()))
	}}
}
