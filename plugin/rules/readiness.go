package rules

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// ReadinessRules returns the rules for an object in the order that readiness.Of needs: the
// object's own annotations, the user's wait rules, the minimum number of Pods, and the table of operators.
func ReadinessRules(s Strategy, rules []WaitRule) []readiness.Rule {
	var out []readiness.Rule
	if s.ReadyWhen != nil || s.FailedWhen != nil {
		own := WaitRule{At: Place{Rule: "annotations of the object"}, Ready: s.ReadyWhen, Failed: s.FailedWhen}
		out = append(out, func(live *unstructured.Unstructured) (readiness.Verdict, bool) {
			return own.judge(live.Object), true
		})
	}
	if len(rules) > 0 {
		out = append(out, func(live *unstructured.Unstructured) (readiness.Verdict, bool) {
			return judgeWait(rules, live.Object)
		})
	}
	if s.RunsOnce {
		out = append(out, readiness.PodHasRun)
	}
	if s.MinimumReplicas != nil {
		out = append(out, readiness.MinimumAvailable(s.MinimumReplicas.Of))
	}
	return append(out, judgeByOperator)
}
