package controller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// ErrDefinitionGone means that a CustomResourceDefinition was deleted and the controller
// may not restore it.
var ErrDefinitionGone = errors.New("the controller can't run without it. Create it again, or start the controller with --install-crds")

// definitionRestorer restores CustomResourceDefinitions that are deleted while the controller runs.
// Kubernetes deletes all objects of a kind together with its definition. Applications are
// uninstalled before that, and keep their PVCs.
type definitionRestorer struct {
	// client reads from the API server, not from the cache.
	client client.Client
	// write allows the restorer to write definitions.
	write bool
	log   *slog.Logger
	// wake holds at most one signal that a definition may be missing.
	wake chan struct{}
}

// watchFailed handles every watch that can't be opened. If the kind isn't found, its
// definition may have been deleted. The reflector retries the watch in any case.
func (k *definitionRestorer) watchFailed(ctx context.Context, r *toolscache.Reflector, err error) {
	if !apierrors.IsNotFound(err) {
		toolscache.DefaultWatchErrorHandler(ctx, r, err)
		return
	}
	select {
	case k.wake <- struct{}{}:
	default: // a signal is already pending
	}
}

// NeedLeaderElection returns true: only the leader restores definitions.
func (k *definitionRestorer) NeedLeaderElection() bool { return true }

// Start runs until the context ends.
func (k *definitionRestorer) Start(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-k.wake:
		}
		err := k.checkOnce(ctx)
		if err != nil && ctx.Err() == nil {
			return err
		}
	}
}

// checkOnce checks the definitions once. It returns only errors that a retry can't fix.
func (k *definitionRestorer) checkOnce(ctx context.Context) error {
	missing, err := k.findMissingDefinition(ctx)
	switch {
	case err != nil:
		k.log.Error("can't check whether the CustomResourceDefinitions exist", "error", err.Error())
		return nil
	case missing == "":
		return nil
	case !k.write:
		return fmt.Errorf("CustomResourceDefinition %s was deleted: %w", missing, ErrDefinitionGone)
	}
	k.log.Warn("recreating a CustomResourceDefinition that was deleted with all objects of its kind", "definition", missing)
	if err := waitForDefinitions(ctx, k.client, true); err != nil {
		k.log.Error("can't apply the CustomResourceDefinitions", "error", err.Error())
	}
	return nil
}

// findMissingDefinition returns the name of a missing definition, or "".
func (k *definitionRestorer) findMissingDefinition(ctx context.Context) (string, error) {
	crds, err := api.CRDs()
	if err != nil {
		return "", err
	}
	for _, crd := range crds {
		_, err := readEstablished(ctx, k.client, crd.GetName())
		switch {
		case apierrors.IsNotFound(err) && !apierrors.HasStatusCause(err, metav1.CauseTypeUnexpectedServerResponse):
			return crd.GetName(), nil
		case err != nil: // includes an unexpected 404 of a server that is still starting
			return "", err
		}
	}
	return "", nil
}
