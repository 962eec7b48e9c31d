package cause

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// findPendingClaim returns the first claim that keeps a Pod from getting a node.
func (f Finder) findPendingClaim(ctx context.Context, pod *unstructured.Unstructured) Root {
	for _, l := range links.FindInPod(pod.Object) {
		if l.Target.GroupKind() != kinds.PersistentVolumeClaim {
			continue
		}
		claim, err := f.Pods.Get(ctx, l.Target)
		switch {
		case err != nil:
		case claim == nil:
			return Root{l.DescribeLack(nil), SuggestLinkRemedy(l, nil)}
		default:
			root := f.explainClaim(ctx, &unstructured.Unstructured{Object: claim})
			if root.Text != "" {
				return root
			}
		}
	}
	return Root{}
}

// explainClaim returns no root for a claim that has a volume, or that only waits for its first Pod.
func (f Finder) explainClaim(ctx context.Context, claim *unstructured.Unstructured) Root {
	if claim.GetDeletionTimestamp() != nil {
		return Root{"PVC " + claim.GetName() + ": " + readiness.Deletion(claim.Object), SuggestClaimRemedy(claim)}
	}
	if fields.TextAt(claim.Object, "status", "phase") != "Pending" {
		return Root{}
	}
	prefix := "PVC " + claim.GetName() + " gets no volume: "
	root := f.findBrokenLink(ctx, claim, func(links.Link) bool { return true })
	if root.Text != "" {
		class := fields.TextAt(claim.Object, "spec", "storageClassName")
		return Root{prefix + root.Text, Remedy{"create StorageClass " + class + ", or recreate the PVC with another class", []string{"get", "storageclasses"}}}
	}
	events, err := f.Pods.ListEvents(ctx, claim)
	telling := slices.IndexFunc(events, readiness.Event.IsWarning)
	if telling < 0 {
		telling = slices.IndexFunc(events, func(e readiness.Event) bool {
			return e.Reason == "FailedBinding" || e.Reason == "ExternalProvisioning"
		})
	}
	if err != nil || telling < 0 {
		return Root{}
	}
	return Root{prefix + events[telling].Message, Remedy{"check the class of the PVC, and its provisioner", []string{"get", "storageclasses"}}}
}

// SuggestClaimRemedy returns the step for a terminating claim.
func SuggestClaimRemedy(claim *unstructured.Unstructured) Remedy {
	return Remedy{"save its data before its last Pod ends", SpellDescribe(claim)}
}
