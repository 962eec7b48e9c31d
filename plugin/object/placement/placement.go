package placement

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	scheduling "k8s.io/component-helpers/scheduling/corev1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"k8s.io/klog/v2"
)

// Demands are what a Pod requires of its node.
type Demands struct {
	required    nodeaffinity.RequiredNodeAffinity
	tolerations []corev1.Toleration
}

// ReadDemands reads the spec of a Pod. An invalid one demands nothing.
func ReadDemands(spec map[string]any) Demands {
	var pod corev1.Pod
	if runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &pod.Spec) != nil {
		pod = corev1.Pod{}
	}
	return Demands{nodeaffinity.GetRequiredNodeAffinity(&pod), pod.Spec.Tolerations}
}

// ReadNode reads the name, the labels and the taints of a node. An invalid one has none of them.
func ReadNode(body map[string]any) *corev1.Node {
	var node corev1.Node
	parts := map[string]any{"metadata": body["metadata"], "spec": body["spec"]}
	if runtime.DefaultUnstructuredConverter.FromUnstructured(parts, &node) != nil {
		return &corev1.Node{}
	}
	return &node
}

// Fit reports whether a node takes the Pod. If the node has the required labels, taint is the key that repels the Pod.
func (d Demands) Fit(node *corev1.Node) (fits bool, taint string) {
	matches, err := d.required.Match(node)
	if err != nil || !matches {
		return false, ""
	}
	found, repels := scheduling.FindMatchingUntoleratedTaint(klog.Logger{}, node.Spec.Taints, d.tolerations, isLastingTaint, true)
	return !repels, found.Key
}

// isLastingTaint leaves out preferences, and the taints for the state of a node, such as a cordon.
func isLastingTaint(t *corev1.Taint) bool {
	return t.Effect != corev1.TaintEffectPreferNoSchedule && !strings.HasPrefix(t.Key, "node.kubernetes.io/")
}
