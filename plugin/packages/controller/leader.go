package controller

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// Labels of the Lease. The version and the Pod of the leader are for users without access
// to the controller's namespace. partOfLabel lets a client find the Lease in any namespace.
const (
	versionLabel = "app.kubernetes.io/version"
	podLabel     = "app.kubernetes.io/instance"
	partOfLabel  = "app.kubernetes.io/part-of"
	partOf       = "kubectl-tazuna"
)

// maxRenewalGap is the maximum difference between the renewal times of two leaders that count as
// running at the same time. It is several times the renewal interval.
const maxRenewalGap = time.Minute

// leaseLabels returns the labels of the leader's Lease. It omits a version or Pod that is
// empty or isn't a valid label value.
func leaseLabels(version, pod string) map[string]string {
	labels := map[string]string{partOfLabel: partOf}
	for name, value := range map[string]string{versionLabel: version, podLabel: pod} {
		if value != "" && len(content.IsLabelValue(value)) == 0 {
			labels[name] = value
		}
	}
	return labels
}

// Leader describes the controller that is active in a cluster.
type Leader struct {
	// Version is the version of its program, or "" if unknown.
	Version string
	// Namespace is the namespace of its Lease: Options.SystemNamespace.
	Namespace string
	// Holder is its identity: the host or Pod name and a random part.
	Holder string
	// Pod is the name of its Pod in the namespace of the Lease, or "" if it doesn't run in
	// a Pod or the name is unknown.
	Pod string
	// Renewed is the time of the last renewal, by the leader's own clock.
	Renewed time.Time
}

// FindLeaders returns the leaders recorded in the Leases of all namespaces. If the user may
// not list Leases, it reads only the Lease in DefaultSystemNamespace. The result is empty
// if there is no leader or the user may not read the Lease.
//
// The leader in DefaultSystemNamespace comes first, then the most recently renewed one.
// Leaders that stopped renewing long before the first are left out. If no controller is
// active, a killed leader is still returned, with its old Renewed time.
//
// Any user can write such a Lease in their own namespace, so use the result for display
// only. To connect to a controller, use ReadLeader.
func FindLeaders(ctx context.Context, c *cluster.Client) ([]Leader, error) {
	found, err := findLeases(ctx, c)
	switch {
	case apierrors.IsNotFound(err), apierrors.IsForbidden(err):
		return nil, nil // no leader that the user may see
	case err != nil:
		return nil, fmt.Errorf("find the packages controller: %w", err)
	}
	return findHolders(found)
}

// ReadLeader returns the leader recorded in the Lease of one namespace, or nil if no controller
// leads. It returns an error if the user may not read the Lease.
func ReadLeader(ctx context.Context, c *cluster.Client, namespace string) (*Leader, error) {
	lease, err := c.Get(ctx, leaseMapping(), namespace, LeaseName)
	if apierrors.IsNotFound(err) {
		return nil, nil //nolint:nilnil // without a Lease there is no leader
	}
	if err != nil {
		return nil, fmt.Errorf("find the packages controller: %w", err)
	}
	leader, held, err := findHolder(lease)
	if err != nil {
		return nil, err
	}
	if !held {
		return nil, nil
	}
	return &leader, nil
}

// leaseMapping returns the mapping of Leases without discovery requests.
func leaseMapping() cluster.Mapping {
	gvk := coordinationv1.SchemeGroupVersion.WithKind("Lease")
	return cluster.Mapping{GVK: gvk, GVR: gvk.GroupVersion().WithResource("leases"), Namespaced: true}
}

func findLeases(ctx context.Context, c *cluster.Client) ([]*unstructured.Unstructured, error) {
	all, err := c.List(ctx, leaseMapping(), cluster.ListOptions{LabelSelector: partOfLabel + "=" + partOf})
	if err == nil || !apierrors.IsForbidden(err) {
		return all, err
	}
	lease, err := c.Get(ctx, leaseMapping(), DefaultSystemNamespace, LeaseName)
	if err != nil {
		return nil, err
	}
	return []*unstructured.Unstructured{lease}, nil
}

// findHolders returns the holders of the Leases, ordered as FindLeaders documents.
func findHolders(all []*unstructured.Unstructured) ([]Leader, error) {
	var found []Leader
	for _, lease := range all {
		if lease.GetName() != LeaseName {
			continue // another Lease of this program
		}
		leader, held, err := findHolder(lease)
		if err != nil {
			return nil, err
		}
		if held {
			found = append(found, leader)
		}
	}
	slices.SortFunc(found, func(a, b Leader) int {
		return cmp.Or(rankLeader(a)-rankLeader(b), b.Renewed.Compare(a.Renewed), cmp.Compare(a.Namespace, b.Namespace))
	})
	return slices.DeleteFunc(found, func(l Leader) bool { return found[0].Renewed.Sub(l.Renewed) > maxRenewalGap }), nil
}

// rankLeader sorts the leader in DefaultSystemNamespace first: only administrators write Leases
// there.
func rankLeader(l Leader) int {
	if l.Namespace == DefaultSystemNamespace {
		return 0
	}
	return 1
}

// findHolder returns the holder of a Lease, and false if the Lease was released.
func findHolder(live *unstructured.Unstructured) (Leader, bool, error) {
	var lease coordinationv1.Lease
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(live.Object, &lease); err != nil {
		return Leader{}, false, fmt.Errorf("read Lease %s/%s: %w", live.GetNamespace(), live.GetName(), err)
	}
	if lease.Spec.HolderIdentity == nil || *lease.Spec.HolderIdentity == "" {
		return Leader{}, false, nil
	}
	l := Leader{
		Version:   lease.Labels[versionLabel],
		Namespace: lease.Namespace,
		Holder:    *lease.Spec.HolderIdentity,
		Pod:       lease.Labels[podLabel],
	}
	if lease.Spec.RenewTime != nil {
		l.Renewed = lease.Spec.RenewTime.Time
	}
	return l, true, nil
}

// PodVariable is the environment variable with the Pod name of a controller that runs in
// the cluster.
const PodVariable = "POD_NAME"

// LeaderLabel is "true" on the Pod of the leader, so that a Service can select it.
const LeaderLabel = "packages.tazuna.pepabo.com/leader"
