package run

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// claimOwners maps the claims that a destroy deletes to their StatefulSets.
type claimOwners map[object.Ref]object.Ref

// addOwnedClaims adds the claims of recorded StatefulSets that have kapp's annotation owned-for-deletion to the inputs.
// Destroy plans them like recorded objects, so all guards apply.
func addOwnedClaims(ctx context.Context, set *manifestSet) (claimOwners, error) {
	owners := claimOwners{}
	for i, in := range set.manifests {
		claims, err := owners.findOwnedClaims(ctx, set.conn.client, in.Record)
		if err != nil {
			return nil, err
		}
		set.manifests[i].Former = claims
	}
	return owners, nil
}

// findOwnedClaims finds these claims for one record, and notes their owners.
func (owners claimOwners) findOwnedClaims(
	ctx context.Context, client *cluster.Client, rec *state.Record,
) ([]planner.Former, error) {
	var sets []state.Entry
	for _, e := range rec.Entries {
		if e.Key.Ref().GroupKind() == kinds.StatefulSet {
			sets = append(sets, e)
		}
	}
	live, err := inventory.Live(ctx, client, sets)
	if err != nil {
		return nil, err
	}
	var all []planner.Former
	for _, e := range sets {
		set := live[e.Key].Object
		if set == nil || string(set.GetUID()) != e.UID {
			continue
		}
		claims, err := listClaims(ctx, client, set)
		if err != nil {
			return nil, fmt.Errorf("find the PVCs of %s: %w", e.Key.Ref(), err)
		}
		for _, claim := range claims {
			key := state.Key{
				Manifest:  rec.Manifest,
				Version:   "v1",
				Kind:      "PersistentVolumeClaim",
				Namespace: claim.GetNamespace(),
				Name:      claim.GetName(),
			}
			mark, owned := claim.GetAnnotations()[rules.KappOwnedForDeletion]
			_, recorded := rec.Find(key.Ref())
			if owned && !recorded {
				all = append(all, planner.Former{
					Entry: state.Entry{Key: key, UID: string(claim.GetUID())},
					Marks: map[string]string{rules.KappOwnedForDeletion: mark},
				})
				owners[key.Ref()] = e.Key.Ref()
			}
		}
	}
	return all, nil
}

// listClaims lists the claims that a StatefulSet has created from templates with the annotation.
func listClaims(
	ctx context.Context,
	client *cluster.Client, set *unstructured.Unstructured,
) ([]*unstructured.Unstructured, error) {
	var owned []string
	prefixes := kinds.ListClaimPrefixes(set.Object)
	for i, template := range fields.MapsAt(fields.MapAt(set.Object, "spec"), "volumeClaimTemplates") {
		if fields.MapAt(template, "metadata", "annotations")[rules.KappOwnedForDeletion] != nil {
			owned = append(owned, prefixes[i])
		}
	}
	selector := kinds.PodSelector(set.Object)
	if len(owned) == 0 || selector == nil {
		return nil, nil
	}
	m, err := client.Mapping(ctx, kinds.PersistentVolumeClaim, "v1")
	if err != nil {
		return nil, err
	}
	all, err := client.List(ctx, m, cluster.ListOptions{
		Namespace:     set.GetNamespace(),
		LabelSelector: selector.String(),
		MetadataOnly:  true,
	})
	return slices.DeleteFunc(all, func(u *unstructured.Unstructured) bool {
		return !slices.Contains(owned, kinds.TrimOrdinal(u.GetName()))
	}), err
}

// dropKeptClaims returns the rule that removes the claims whose StatefulSet the plan doesn't delete from the inputs.
func (owners claimOwners) dropKeptClaims(inputs []planner.Input) planner.Rule {
	return func(_ context.Context, d *planner.Draft) (_ planner.Decision, err error) {
		isKept := func(claim planner.Former) bool {
			owner := owners[claim.Entry.Key.Ref()]
			return !slices.ContainsFunc(d.Plan.Objects, func(o *plan.Object) bool { return o.Ref == owner && o.Op == plan.OpDelete })
		}
		for i, in := range inputs {
			if slices.ContainsFunc(in.Former, isKept) {
				inputs[i].Former = slice.Reject(in.Former, isKept)
				err = errOtherInputs
			}
		}
		return nil, err
	}
}
