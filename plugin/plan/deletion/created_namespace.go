package deletion

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxOwnerDepth ends the search for an object's owners, which may form a cycle.
const maxOwnerDepth = 6

// explainKeptNamespace returns why a Namespace that was created for a chart must stay, or "".
func (c *check) explainKeptNamespace(inside contents) string {
	var others []string
	for ref := range inside.objects {
		if !c.belongsToRun(inside, ref, maxOwnerDepth) {
			others = append(others, ref.String())
		}
	}
	slices.Sort(others)
	switch {
	case len(inside.kept) > 0:
		return "it still contains other objects, which an annotation keeps: " + wording.List(inside.kept, maxNames)
	case len(others) > 0:
		return "it still contains other objects: " + wording.List(others, maxNames)
	case !inside.isComplete && c.Policy.PruneProtected:
		return "not all kinds of objects in it can be listed"
	}
	return ""
}

// belongsToRun reports whether an object only exists because of the records of the run.
func (c *check) belongsToRun(inside contents, ref object.Ref, depth int) bool {
	u := inside.objects[ref]
	switch {
	case c.isRecorded(ref) || isMadeByCluster(ref):
		return true
	case u == nil || depth == 0:
		return false
	case ref.GroupKind() == claimKind && !isEphemeral(u):
		if !c.Policy.PruneProtected || prune.HasKeepMark(u.Object) {
			return false
		}
		if c.isClaimOfStatefulSet(u) {
			return true
		}
	case u.GetAnnotations()[helm.HookAnnotation] != "" || u.GetDeletionTimestamp() != nil:
		return true
	}
	return slices.ContainsFunc(u.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
		kind := schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind)
		return c.belongsToRun(inside, object.Ref{Group: kind.Group, Kind: kind.Kind, Namespace: ref.Namespace, Name: owner.Name}, depth-1)
	})
}

// isClaimOfStatefulSet asks the records, since a killed run may have deleted the StatefulSet.
func (c *check) isClaimOfStatefulSet(claim *unstructured.Unstructured) bool {
	for _, m := range c.plan.Manifests {
		for _, e := range m.Record.Entries {
			if e.Key.Kind != "StatefulSet" || e.Key.Namespace != claim.GetNamespace() {
				continue
			}
			template, isNamed := strings.CutSuffix(strings.TrimRight(claim.GetName(), "0123456789"), "-"+e.Key.Name+"-")
			if isNamed && makesClaims(e.LastApplied(), template, claim.GetLabels()) {
				return true
			}
		}
	}
	return false
}

func makesClaims(set map[string]any, template string, claimLabels labels.Set) bool {
	templates := fields.MapsAt(fields.MapAt(set, "spec"), "volumeClaimTemplates")
	selector := kinds.PodSelector(set)
	return selector != nil && selector.Matches(claimLabels) && slices.ContainsFunc(templates, func(body map[string]any) bool {
		return fields.TextAt(body, "metadata", "name") == template
	})
}

func noteEachClaim(inside contents) (notes []string) {
	for ref, u := range inside.objects {
		if ref.GroupKind() == claimKind && !isEphemeral(u) {
			notes = append(notes, "deleting it also deletes "+describeClaims([]*unstructured.Unstructured{u}))
		}
	}
	slices.Sort(notes)
	return notes
}
