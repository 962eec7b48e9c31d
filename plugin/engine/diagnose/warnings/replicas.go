package warnings

import (
	"context"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// checkReplicas reports a workload that was scaled to zero against its record, unless an autoscaler did that.
func (s *search) checkReplicas(ctx context.Context, ref object.Ref, _ *unstructured.Unstructured) []finding {
	count := s.subjects[ref].StoppedReplicas
	if count == 0 {
		return nil
	}
	isAutoscaled, err := s.Pods.IsAutoscaledTo(ctx, ref, 0)
	s.noteUnread("autoscalers", err)
	if err != nil || isAutoscaled {
		return nil
	}
	remedy := cause.Remedy{
		Advice:  "start it again",
		Command: []string{"scale", strings.ToLower(ref.Kind) + "/" + ref.Name, "--replicas", strconv.Itoa(count), "-n", ref.Namespace},
	}
	text := "it was scaled to zero, but was applied with " + wording.Count(count, "replica")
	return []finding{{kind: TypeReplicas, text: text, remedy: remedy}}
}
