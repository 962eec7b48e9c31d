package cause

import (
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// addStuckPod reports a StatefulSet that is stuck on a Pod with an earlier template. The controller
// doesn't replace a Pod that isn't ready, so neither a fix nor a rollback reaches it.
func (c *Cause) addStuckPod(live *unstructured.Unstructured) {
	if c.isStuck = hasEarlierTemplate(live, c.Pod); c.isStuck {
		text := "the StatefulSet doesn't replace a broken Pod that has an earlier template: delete Pod " + c.Pod.GetName()
		c.Brief, c.Details, c.Summary = append(c.Brief, text), append(c.Details, text), append([]string{text}, c.Summary...)
	}
}

// FindBlockingPods returns the names of the broken Pods that a StatefulSet doesn't replace.
func FindBlockingPods(live *unstructured.Unstructured, pods []*unstructured.Unstructured) []string {
	var names []string
	for _, pod := range pods {
		if _, isBroken := FindFault(pod); isBroken && hasEarlierTemplate(live, pod) {
			names = append(names, pod.GetName())
		}
	}
	slices.Sort(names)
	return names
}

// hasEarlierTemplate reports whether a workload is a StatefulSet that would recreate the Pod from another template.
func hasEarlierTemplate(set, pod *unstructured.Unstructured) bool {
	if set.GroupVersionKind().GroupKind().String() != "StatefulSet.apps" {
		return false
	}
	observed, _, _ := unstructured.NestedInt64(set.Object, "status", "observedGeneration")
	partition, _, _ := unstructured.NestedInt64(set.Object, "spec", "updateStrategy", "rollingUpdate", "partition")
	first, _, _ := unstructured.NestedInt64(set.Object, "spec", "ordinals", "start")
	ordinal, err := strconv.ParseInt(strings.TrimPrefix(pod.GetName(), set.GetName()+"-"), 10, 64)
	if err != nil || observed < set.GetGeneration() {
		return false
	}
	field := "updateRevision"
	if ordinal < first+partition {
		field = "currentRevision"
	}
	desired, _, _ := unstructured.NestedString(set.Object, "status", field)
	has := pod.GetLabels()[appsv1.StatefulSetRevisionLabel]
	return desired != "" && has != "" && has != desired
}
