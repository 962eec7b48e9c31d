package effects

import (
	"context"
	"maps"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// tryPod sends a Pod for one version of a workload as a dry run.
func (cv *clusterView) tryPod(ctx context.Context, c *view.Change, workload, owner map[string]any) error {
	m, err := cv.cluster.Mapping(ctx, kinds.Pod, "v1")
	if err != nil {
		return err
	}
	_, err = cv.cluster.Create(ctx, m, newProbe(c, workload, owner), cluster.WriteOptions{DryRun: true})
	return err
}

// tryNewPod tries the new template. Few policies read the owner of a Pod, so only a refusal is worth the round trip that
// finds the live one.
func (cv *clusterView) tryNewPod(ctx context.Context, c *view.Change) error {
	assumed := assumePodOwner(c)
	err := cv.tryPod(ctx, c, c.After, assumed)
	isOfPolicy := err != nil && (strings.Contains(err.Error(), "webhook") || strings.Contains(err.Error(), "denied request"))
	if !isOfPolicy {
		return err
	}
	live := cv.findPodOwner(ctx, c)
	if maps.Equal(live, assumed) {
		return err
	}
	return cv.tryPod(ctx, c, c.After, live)
}

// assumePodOwner returns an owner reference of the usual kind, since policies often refuse bare Pods.
func assumePodOwner(c *view.Change) map[string]any {
	owner := map[string]any{"apiVersion": c.Key.APIVersion(), "kind": c.Ref.Kind, "name": c.Ref.Name, "uid": string(c.UID), "controller": true}
	if child := kinds.FindWorkload(c.Ref.GroupKind()).Child; !child.Empty() {
		owner["apiVersion"], owner["kind"] = child.ToAPIVersionAndKind()
	}
	return owner
}

// findPodOwner is assumePodOwner with a live ReplicaSet or Job, if it finds one.
func (cv *clusterView) findPodOwner(ctx context.Context, c *view.Change) map[string]any {
	owner := assumePodOwner(c)
	child := kinds.FindWorkload(c.Ref.GroupKind()).Child
	if child.Empty() {
		return owner
	}
	optional := cv.Fork() // the trial also works without these lists
	if c.CountPodsBefore() > 0 {
		running, _ := optional.ListPods(ctx, c.Ref.Namespace, view.Active)
		for _, pod := range running {
			if live := metav1.GetControllerOf(pod); pod.Owner == c.Ref && live != nil {
				owner["name"] = live.Name
				owner["uid"] = string(live.UID)
				return owner
			}
		}
	}
	children, _ := optional.ListBefore(ctx, child.GroupKind(), c.Ref.Namespace)
	for _, ref := range sortRefs(children) {
		live := &unstructured.Unstructured{Object: children[ref]}
		if parent := metav1.GetControllerOf(live); parent != nil && parent.UID == c.UID {
			owner["name"] = ref.Name
			owner["uid"] = string(live.GetUID())
		}
	}
	return owner
}

// maxProbePrefix leaves room for a suffix in the 63 bytes of a host name.
const maxProbePrefix = 48

// newProbe returns a Pod as the controller of a workload would create it.
func newProbe(c *view.Change, workload, owner map[string]any) map[string]any {
	template := kinds.Template(c.Ref, workload)
	meta := fields.Copy(fields.MapAt(template, "metadata"))
	spec := fields.Copy(fields.MapAt(template, "spec"))
	meta["name"] = strings.TrimRight(c.Ref.Name[:min(len(c.Ref.Name), maxProbePrefix)], ".-") + "-tazuna-dry-run"
	meta["namespace"] = c.Ref.Namespace
	meta["ownerReferences"] = []any{owner}
	var volumes []any
	fromTemplates := map[string]bool{}
	for _, s := range listStorage(c.Ref, workload) {
		if s.template != nil && s.claims != nil {
			fromTemplates[s.name] = true
			volumes = append(volumes, map[string]any{
				"name":                  s.name,
				"persistentVolumeClaim": map[string]any{"claimName": s.claims[0]},
			})
		}
	}
	for _, volume := range fields.MapsAt(spec, "volumes") {
		if !fromTemplates[fields.TextAt(volume, "name")] {
			volumes = append(volumes, volume)
		}
	}
	if volumes != nil {
		spec["volumes"] = volumes
	}
	return map[string]any{"apiVersion": "v1", "kind": "Pod", "metadata": meta, "spec": spec}
}
