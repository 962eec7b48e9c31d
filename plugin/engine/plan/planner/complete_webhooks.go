package planner

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// markHarmlessWebhooks finds the new webhook configurations that needn't wait for their server. If a read fails, the
// configuration waits.
func markHarmlessWebhooks(ctx context.Context, d *Draft) {
	for _, o := range d.Plan.Objects {
		if o.Op != plan.OpCreate || !kinds.IsWebhookConfiguration(o.Ref) {
			continue
		}
		resources := kinds.ListWebhookResources(o.Desired.Body)
		if len(resources) == 0 || slices.ContainsFunc(resources, mayBeBuiltIn) {
			continue
		}
		hasObjects, err := hasAnyObject(ctx, d, resources)
		if err != nil {
			o.AddFinding(plan.Note(plan.TypeOrder, "it waits for its server, because the objects that it matches can't be listed: %v", err))
			continue
		}
		o.BlocksNothing = !hasObjects
	}
}

func mayBeBuiltIn(r kinds.WebhookResource) bool { return r.Group == "*" || kinds.IsBuiltIn(r.Group) }

// hasAnyObject reports whether the cluster has an object of one of the resources.
func hasAnyObject(ctx context.Context, d *Draft, resources []kinds.WebhookResource) (bool, error) {
	groups := sets.New[string]()
	for _, r := range resources {
		groups.Insert(r.Group)
	}
	served, err := d.planner.Cluster.RefreshKindsInGroups(ctx, groups)
	if err != nil {
		return false, err
	}
	for _, m := range served {
		matches := func(r kinds.WebhookResource) bool {
			return r.Group == m.GVR.Group && (r.Name == "*" || r.Name == m.GVR.Resource)
		}
		if !slices.ContainsFunc(resources, matches) {
			continue
		}
		found, err := d.planner.Cluster.List(ctx, m, cluster.ListOptions{MetadataOnly: true, Limit: 1, FirstPageOnly: true})
		if err != nil {
			return false, err
		}
		if len(found) > 0 {
			return true, nil
		}
	}
	return false, nil
}
