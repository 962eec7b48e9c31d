package effects

import (
	"context"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/placement"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findUnplacedPods reports the workloads whose Pods fit a node now, and none after the plan. It only
// compares labels and taints.
func findUnplacedPods(ctx context.Context, cv *clusterView) (out []finding) {
	listNodes := sync.OnceValues(func() (nodes []*corev1.Node, _ error) {
		live, err := cv.ListAfter(ctx, kinds.Node, "")
		for _, body := range live {
			nodes = append(nodes, placement.ReadNode(body))
		}
		return nodes, err
	})
	mayGetNodes := sync.OnceValue(func() bool { return cv.mayGetOtherNodes(ctx) })
	for _, c := range cv.ListChanges() {
		if !changesPlacement(c) {
			continue
		}
		nodes, err := listNodes()
		if err != nil {
			out = append(out, notChecked(c.Ref, "nodes that take its Pods", err))
			continue
		}
		why := explainNoNode(kinds.PodSpec(c.Ref, c.After), nodes)
		switch {
		case why == "" || explainNoNode(kinds.PodSpec(c.Ref, c.Before), nodes) != "":
		case slices.ContainsFunc(nodes, isStandIn):
			out = append(out, inform(c.Ref, "needs another node of the host cluster: %s", why))
		case mayGetNodes():
			out = append(out, inform(c.Ref, "needs a new node from the autoscaler: %s", why))
		default:
			out = append(out, warn(c.Ref, "has no node for its Pods: %s", why).noteIf(kinds.IsIdle(c.After)))
		}
	}
	return out
}

func changesPlacement(c *view.Change) bool {
	return c.DiffersInPod("nodeSelector") || c.DiffersInPod("tolerations") ||
		c.DiffersInPod("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution")
}

// explainNoNode returns "" if a node takes a Pod.
func explainNoNode(spec map[string]any, nodes []*corev1.Node) string {
	demands := placement.ReadDemands(spec)
	taints := sets.New[string]()
	for _, node := range nodes {
		fits, taint := demands.Fit(node)
		if fits {
			return ""
		}
		taints.Insert(taint)
	}
	taints.Delete("")
	switch {
	case len(taints) > 0:
		return "they don't tolerate the taint " + wording.List(sets.List(taints), maxNames)
	case fields.MapAt(spec, "affinity", "nodeAffinity") == nil:
		return "no node has " + kinds.ReadLabels(fields.MapAt(spec, "nodeSelector")).String()
	}
	return "no node has the labels that they require"
}

// standInLabel marks the nodes of a vcluster. They lack the labels of the host's nodes, and only exist while they have Pods.
const standInLabel = "vcluster.loft.sh/fake-node"

func isStandIn(node *corev1.Node) bool { return node.Labels[standInLabel] == "true" }

// mayGetOtherNodes looks for the traces of vcluster, Karpenter and the Cluster Autoscaler. Unreadable ones don't count.
func (cv *clusterView) mayGetOtherNodes(ctx context.Context) bool {
	nodes, _ := cv.ListBefore(ctx, kinds.Node, "") // the caller has read them
	for _, node := range nodes {
		for _, key := range append(fields.Keys(fields.MapAt(node, "metadata", "labels")), fields.Keys(fields.MapAt(node, "metadata", "annotations"))...) {
			if key == standInLabel || strings.HasPrefix(key, "karpenter.sh/") || strings.HasPrefix(key, "cluster-autoscaler.kubernetes.io/") {
				return true
			}
		}
	}
	pools, err := cv.ListBefore(ctx, schema.GroupKind{Group: "karpenter.sh", Kind: "NodePool"}, "")
	if err == nil && len(pools) > 0 {
		return true
	}
	return slices.ContainsFunc([]string{metav1.NamespaceSystem, "openshift-machine-api"}, func(namespace string) bool {
		status, err := cv.FindBefore(ctx, newRef(kinds.ConfigMap, namespace, "cluster-autoscaler-status"))
		return err == nil && status != nil
	})
}
