package handover

import (
	"context"
	"fmt"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const nodePortQuota = "services.nodeports"

// refuseIfQuotaLags refuses the next holder of a node port if a full quota would also prevent the restoration of the
// current holder. If a Service drops a port and keeps its type, the quota counts that port for some more minutes.
func (s *search) refuseIfQuotaLags(ctx context.Context, x Exchange) error {
	currentHolder := s.desired[x.CurrentHolder]
	isNeighbour := x.CurrentHolder.GroupKind() == kinds.Service && x.CurrentHolder.Namespace == x.NextHolder.Ref.Namespace
	if !isNeighbour || !s.isWritten(currentHolder) || !s.isWritten(x.NextHolder) {
		return nil
	}
	keepsType := fields.TextAt(currentHolder.Live, "spec", "type") == fields.TextAt(currentHolder.PredictResult(), "spec", "type")
	needed := countAddedNodePorts(x.NextHolder)
	if !keepsType || countAddedNodePorts(currentHolder) >= 0 || needed <= 0 {
		return nil
	}
	quotas, err := s.Pods.ListKind(ctx, kinds.ResourceQuota, x.CurrentHolder.Namespace)
	for _, live := range quotas {
		after := live.Object
		planned := s.desired[object.RefOf(live.Object)]
		if s.isWritten(planned) {
			after = planned.PredictResult()
		}
		hard, isLimited := readNodePorts(after, "spec", "hard")
		used, _ := readNodePorts(live.Object, "status", "used")
		if isLimited && used+needed > hard {
			problem := fmt.Sprintf("ResourceQuota %s would count %s twice for some minutes", live.GetName(), x.Value)
			refuseSuccessor(x.NextHolder, "", x.scrub(problem), fmt.Sprintf("Raise its %s to %d, or move the port in two runs.", nodePortQuota, used+needed))
		}
	}
	return s.tolerate("a quota has room for "+x.NextHolder.Ref.Brief(), err)
}

func readNodePorts(quota map[string]any, keys ...string) (count int, isSet bool) {
	count, err := strconv.Atoi(fmt.Sprint(fields.MapAt(quota, keys...)[nodePortQuota]))
	return count, err == nil
}

func countAddedNodePorts(service *plan.Object) int {
	count := func(body map[string]any) int {
		spec := fields.MapAt(body, "spec")
		if spec["type"] != "NodePort" && spec["type"] != "LoadBalancer" {
			return 0
		}
		return len(fields.MapsAt(spec, "ports"))
	}
	return count(service.PredictResult()) - count(service.Live)
}
