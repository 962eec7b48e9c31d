package rules

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// Judge decides whether an object is ready. diff, apply, status and applications all ask it, so they agree. Any of
// its fields may be zero.
type Judge struct {
	Strategy  Strategy
	WaitRules []WaitRule
	// Binding is that of a claim's class, see pods.Reader.FindBinding.
	Binding readiness.Binding
	// Before is the object before a write.
	Before map[string]any
}

// Decide returns the verdict on a live state of the object.
func (j Judge) Decide(live *unstructured.Unstructured) readiness.Verdict {
	all := append(ReadinessRules(j.Strategy, j.WaitRules), j.Binding.JudgeClaim, readiness.NewImagesRun(j.Before))
	return readiness.Of(live, all...)
}

// ReadinessRules returns the rules for an object in the order that readiness.Of needs: the
// object's own annotations, the user's wait rules, the minimum number of Pods, and the table of operators.
func ReadinessRules(s Strategy, rules []WaitRule) []readiness.Rule {
	var out []readiness.Rule
	if s.ReadyWhen != nil || s.FailedWhen != nil {
		own := WaitRule{At: Place{Rule: "annotations of the object"}, Ready: s.ReadyWhen, Failed: s.FailedWhen}
		out = append(out, func(live *unstructured.Unstructured) (readiness.Verdict, bool) {
			verdict := own.judge(live.Object)
			// Without ready-when, the next rules decide about an object that hasn't failed.
			return verdict, s.ReadyWhen != nil || verdict.State == readiness.Failed
		})
	}
	if len(rules) > 0 {
		out = append(out, func(live *unstructured.Unstructured) (readiness.Verdict, bool) {
			return judgeWait(rules, live.Object)
		})
	}
	if s.RunsOnce {
		out = append(out, readiness.PodHasRun, readiness.JobHasRun)
	}
	if s.MinimumReplicas != nil {
		out = append(out, readiness.MinimumAvailable(s.MinimumReplicas.Of))
	}
	return append(out, readiness.ArgoApplication, judgeByOperator)
}
