package run

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// addKeptSecrets returns the inputs with the Secrets that earlier runs have kept for their PVCs. The run may delete
// those PVCs now. The gate keeps each Secret again if one of its PVCs stays.
func (conn *connection) addKeptSecrets(ctx context.Context, policy planner.Policy, inputs []planner.Input) ([]planner.Input, error) {
	if !policy.Prune || !policy.PruneProtected {
		return inputs, nil
	}
	inputs = slices.Clone(inputs)
	for i, in := range inputs {
		for _, namespace := range listNamespacesOfRemovedClaims(in) {
			found, err := planner.ListKeptSecrets(ctx, conn.client, in.Manifest, namespace)
			if cluster.IsFailedRead(err) {
				return nil, fmt.Errorf("find the Secrets that were kept for the PVCs of manifest %s: %w", in.Manifest, err)
			}
			for _, secret := range found {
				if secret.GetAnnotations()[helm.HookAnnotation] != "" || !isUnclaimed(in, secret.GetLabels()[state.PartOfLabel]) {
					continue
				}
				key := state.Key{Manifest: in.Record.Manifest, Version: "v1", Kind: kinds.Secret.Kind, Namespace: namespace, Name: secret.GetName()}
				inputs[i].Former = append(slices.Clip(inputs[i].Former), planner.Former{
					Entry: state.Entry{Key: key, UID: string(secret.GetUID())},
					Marks: map[string]string{plan.KeptLabel: string(secret.GetUID())},
				})
			}
		}
	}
	return inputs, nil
}

// isUnclaimed reports whether no other record has labelled an object.
func isUnclaimed(in planner.Input, label string) bool {
	return label == "" || label == in.Record.ApplySetID()
}

func listNamespacesOfRemovedClaims(in planner.Input) []string {
	if in.Record == nil || in.Unselected {
		return nil
	}
	claims := sets.New[object.Ref]()
	for _, e := range in.Record.Entries {
		if e.Key.Ref().GroupKind() == kinds.PersistentVolumeClaim {
			claims.Insert(e.Key.Ref())
		}
	}
	for _, o := range in.Objects {
		claims.Delete(o.Ref())
	}
	namespaces := sets.New[string]()
	for claim := range claims {
		namespaces.Insert(claim.Namespace)
	}
	return sets.List(namespaces)
}
