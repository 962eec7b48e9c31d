package controller

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// kubernetesService exists once the cluster is bootstrapped.
func kubernetesService() types.NamespacedName {
	return types.NamespacedName{Namespace: "default", Name: "kubernetes"}
}

// clusterInfoReconciler passes the cluster's modules, versions and platform values to the Runtime.
type clusterInfoReconciler struct {
	client    client.Client
	discovery discovery.ServerVersionInterface
	runtime   Runtime
	platform  string // version of the platform
	namespace string // namespace of the ConfigMap
	// every is the polling interval. No watch reports that the server has a new version or
	// new kinds.
	every       time.Duration
	forgetKinds func(context.Context)
	log         *slog.Logger
	mu          sync.Mutex
	// lastVersion is the Kubernetes version that the Runtime last received.
	lastVersion string
}

// Reconcile collects and passes on all facts, whichever object has changed.
func (r *clusterInfoReconciler) Reconcile(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
	if r.forgetKinds != nil {
		r.forgetKinds(ctx)
	}
	if err := r.refresh(ctx); err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: r.every}, nil
}

func (r *clusterInfoReconciler) refresh(ctx context.Context) error {
	f, err := r.collect(ctx)
	if err != nil {
		return err
	}
	platform, err := r.readPlatform(ctx)
	if err != nil {
		return err
	}
	r.runtime.SetPlatform(platform)
	r.runtime.SetClusterInfo(f)
	return nil
}

func (r *clusterInfoReconciler) collect(ctx context.Context) (ClusterInfo, error) {
	f := ClusterInfo{Platform: r.platform}
	version, err := r.discovery.ServerVersion()
	if err != nil {
		return f, fmt.Errorf("get the server version: %w", err)
	}
	f.Kubernetes = version.GitVersion
	r.logVersionChange(f.Kubernetes)
	list := &api.ModuleList{}
	if err := r.client.List(ctx, list); err != nil {
		return f, fmt.Errorf("list modules: %w", err)
	}
	f = f.WithModules(list.Items)
	err = r.client.Get(ctx, kubernetesService(), &corev1.Service{})
	if err != nil && !apierrors.IsNotFound(err) {
		return f, fmt.Errorf("get Service %s: %w", kubernetesService(), err)
	}
	f.Bootstrapped = err == nil
	return f, nil
}

// logVersionChange logs a change of the Kubernetes version.
func (r *clusterInfoReconciler) logVersionChange(version string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lastVersion != "" && r.lastVersion != version {
		r.log.Info("the Kubernetes version changed", "before", r.lastVersion, "now", version)
	}
	r.lastVersion = version
}
