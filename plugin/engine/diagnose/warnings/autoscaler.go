package warnings

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// checkAutoscaler reads the conditions of a HorizontalPodAutoscaler. KEDA's objects aren't ready if they can't scale.
func checkAutoscaler(_ context.Context, ref object.Ref, live *unstructured.Unstructured) []finding {
	if ref.GroupKind() != kinds.HorizontalPodAutoscaler {
		return nil
	}
	spec := fields.MapAt(live.Object, "spec")
	for _, c := range listScalerConditions(live) {
		text := "it can't scale: " + c.Message
		var remedy cause.Remedy
		isAtMaximum := c.Type == "ScalingLimited" && c.Status == "True" && c.Reason == "TooManyReplicas"
		switch {
		case c.Type == "AbleToScale" && c.Status == "False":
			remedy = cause.Remedy{Advice: "check its scaleTargetRef", Command: cause.SpellDescribe(live)}
		case c.Type == "ScalingActive" && strings.Contains(c.Message, "missing request"):
			remedy = cause.Remedy{Advice: "give each container of its workload a request for that resource"}
		case c.Type == "ScalingActive" && c.Status == "False" && c.Reason != "ScalingDisabled": // that is a workload without replicas
			remedy = cause.Remedy{
				Advice:  "check that a server for its metrics is installed and available",
				Command: []string{"get", "apiservices"},
			}
		case isAtMaximum && spec["minReplicas"] != spec["maxReplicas"]:
			text = fmt.Sprintf("it can't scale: the load needs more than its maxReplicas of %v", spec["maxReplicas"])
			remedy = cause.Remedy{
				Advice:  "raise maxReplicas, or find the reason of the load",
				Command: cause.SpellDescribe(live),
			}
		default:
			continue
		}
		return []finding{{kind: TypeAutoscaler, text: text, remedy: remedy}}
	}
	return nil
}

// listScalerConditions also reads autoscaling/v1, which has the conditions in an annotation.
func listScalerConditions(live *unstructured.Unstructured) []readiness.Condition {
	var all []readiness.Condition
	if json.Unmarshal([]byte(live.GetAnnotations()["autoscaling.alpha.kubernetes.io/conditions"]), &all) == nil {
		return all
	}
	return readiness.Conditions(live.Object)
}
