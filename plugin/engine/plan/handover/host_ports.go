package handover

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/placement"
)

const anyAddress = "0.0.0.0"

type hostPort struct {
	number            int64
	protocol, address string
}

func (p hostPort) collidesWith(other hostPort) bool {
	return p.number == other.number && p.protocol == other.protocol &&
		(p.address == other.address || p.address == anyAddress || other.address == anyAddress)
}

// listHostPorts returns the ports that the Pods of a workload take on their node.
func listHostPorts(ref object.Ref, body map[string]any) (all []hostPort) {
	pod := kinds.PodSpec(ref, body)
	field := "hostPort"
	if pod["hostNetwork"] == true {
		field = "containerPort"
	}
	for _, container := range kinds.Containers(pod) {
		for _, port := range fields.MapsAt(container, "ports") {
			number, _ := port[field].(int64)
			if number > 0 {
				all = append(all, hostPort{number, cmp.Or(fields.TextAt(port, "protocol"), "TCP"), cmp.Or(fields.TextAt(port, "hostIP"), anyAddress)})
			}
		}
	}
	return all
}

// describeSharedPort names a host port that two workloads need on the same node, or returns "".
func (s *search) describeSharedPort(ctx context.Context, old *Departing, o *plan.Object) (string, error) {
	held := listHostPorts(old.Ref, old.Live)
	wanted := listHostPorts(o.Ref, o.PredictResult())
	i := slices.IndexFunc(wanted, func(port hostPort) bool { return slices.ContainsFunc(held, port.collidesWith) })
	if i < 0 {
		return "", nil
	}
	competes, err := s.competeForNodes(ctx, old, o)
	if !competes {
		return "", err
	}
	return fmt.Sprintf("both need the host port %d", wanted[i].number), nil
}

// competeForNodes reports whether a new workload needs a node on which a departing one has a Pod.
func (s *search) competeForNodes(ctx context.Context, old *Departing, o *plan.Object) (bool, error) {
	after := o.PredictResult()
	before := kinds.PodSpec(old.Ref, old.Live)
	spec := kinds.PodSpec(o.Ref, after)
	takesAllNodes := o.Ref.GroupKind() == kinds.DaemonSet
	differs := func(key string) bool { return !object.Equal(before[key], spec[key]) }
	coversSameNodes := takesAllNodes || old.Ref.GroupKind() == kinds.DaemonSet
	placementKeys := []string{"nodeSelector", "affinity", "tolerations"}
	if coversSameNodes && !slices.ContainsFunc(placementKeys, differs) {
		return true, nil // this needs no right to read nodes
	}
	running, err := s.listUnfinishedPods(ctx, old)
	if len(running) == 0 {
		return false, err
	}
	taken := sets.New[string]()
	for _, pod := range running {
		taken.Insert(fields.TextAt(pod.Object, "spec", "nodeName"))
	}
	nodes, err := s.Pods.ListKind(ctx, kinds.Node, "")
	demands := placement.ReadDemands(spec)
	var free, blocked int64
	for _, node := range nodes {
		fits, _ := demands.Fit(placement.ReadNode(node.Object))
		switch {
		case fits && taken.Has(node.GetName()):
			blocked++
		case fits:
			free++
		}
	}
	return blocked > 0 && (takesAllNodes || free < kinds.CountReplicas(after)), err
}
