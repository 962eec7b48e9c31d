package serve

import (
	"cmp"
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// signRecords turns on the signing of release records if this process has access to the
// key.
func (w *worker) signRecords(ctx context.Context) error {
	namespace := cmp.Or(w.options.SystemNamespace, controller.DefaultSystemNamespace)
	err := w.releases.PrepareKey(ctx, namespace)
	switch {
	case err == nil:
	case ctx.Err() != nil: // the process ends before it has started
	case apierrors.IsForbidden(err), apierrors.IsNotFound(err):
		w.options.Log.Warn("release records are not signed, so their hooks don't run on uninstall. Allow this controller to get, create and patch the Secret, then restart it. See "+manual.ControllerRights,
			"error", err.Error())
	default:
		return err
	}
	return nil
}
