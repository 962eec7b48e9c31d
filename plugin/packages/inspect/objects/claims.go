package objects

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// ClaimFinder finds the PVCs that outlive an instance. The PVCs of a StatefulSet don't have the label of the
// instance, so it must see the StatefulSet before that is deleted.
type ClaimFinder struct {
	reader              Applications
	namespace, instance string
	prefixes            sets.Set[string]
	// readErr is the first failure of NoteStatefulSets.
	readErr error
}

// NewClaimFinder returns the finder for one instance. It sends no request.
func NewClaimFinder(client *cluster.Client, namespace, instance string) *ClaimFinder {
	return &ClaimFinder{reader: Applications{Client: client}, namespace: namespace, instance: instance, prefixes: sets.New[string]()}
}

// NoteStatefulSets remembers the claim templates of the live StatefulSets. ListRemaining reports a failure.
func (f *ClaimFinder) NoteStatefulSets(ctx context.Context) {
	all, err := f.reader.of(ctx, kinds.StatefulSet, f.namespace, api.LabelInstance+"="+f.instance)
	if err != nil && f.readErr == nil && ctx.Err() == nil {
		f.readErr = fmt.Errorf("list the StatefulSets: %w", err)
	}
	for _, set := range all {
		f.prefixes.Insert(kinds.ListClaimPrefixes(set.Object)...)
	}
}

// ListRemaining returns the sorted names of the PVCs that stay after an uninstall. With an error, some may be missing.
func (f *ClaimFinder) ListRemaining(ctx context.Context) (names []string, err error) {
	claims, err := f.reader.of(ctx, kinds.PersistentVolumeClaim, f.namespace, "")
	if err != nil {
		return nil, fmt.Errorf("list the PVCs: %w", err)
	}
	for _, claim := range claims {
		isOwn := claim.GetLabels()[api.LabelInstance] == f.instance || f.prefixes.Has(kinds.TrimOrdinal(claim.GetName()))
		isCollected := claim.GetDeletionTimestamp() != nil || len(claim.GetOwnerReferences()) > 0
		if isOwn && !isCollected {
			names = append(names, claim.GetName())
		}
	}
	slices.Sort(names)
	return names, f.readErr
}

// ListKeptSecrets returns the sorted names of the Secrets that stay with these PVCs.
func (f *ClaimFinder) ListKeptSecrets(ctx context.Context) (names []string, err error) {
	secrets, err := f.reader.of(ctx, kinds.Secret, f.namespace, api.LabelInstance+"="+f.instance+","+plan.KeptLabel)
	if err != nil {
		return nil, fmt.Errorf("list the Secrets: %w", err)
	}
	for _, secret := range secrets {
		names = append(names, secret.GetName())
	}
	slices.Sort(names)
	return names, nil
}
