package planner

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// ListKeptSecrets returns the metadata of the Secrets that only stay for the PVCs of a manifest. It leaves out the
// copies of such Secrets, and those with a keep mark.
func ListKeptSecrets(ctx context.Context, c Reader, manifest, namespace string) ([]*unstructured.Unstructured, error) {
	m, err := c.Mapping(ctx, kinds.Secret, "v1")
	if err != nil {
		return nil, err
	}
	all, err := c.List(ctx, m, cluster.ListOptions{Namespace: namespace, LabelSelector: plan.KeptLabel, MetadataOnly: true})
	return slice.Filter(all, func(u *unstructured.Unstructured) bool {
		isOriginal := plan.ReadKeptMark(u.Object).UID == u.GetUID()
		return isOriginal && plan.IsKeptFor(u.Object, manifest) && !prune.HasKeepMark(u.Object)
	}), err
}
