package plan

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// ListOutgoing returns the workloads that have left the files, and whose Pods run while the new ones start.
func (p *Plan) ListOutgoing() []*Object {
	return slice.Filter(slices.Concat(p.Objects, p.Lingering), func(o *Object) bool {
		isRunning := kinds.FindWorkload(o.Ref.GroupKind()).RollsOut && o.Live != nil && !kinds.IsIdle(o.Live)
		return o.IsRemovedFromFiles() && isRunning && !o.Handover.StopsFirst()
	})
}

// NewStopCommand returns the kubectl command that ends the Pods of a workload in the plan's cluster.
func (p *Plan) NewStopCommand(workload object.Ref) string {
	name := strings.ToLower(workload.Kind) + "/" + workload.Name
	commands := p.Commands.WithContext(p.Context.Context)
	if workload.GroupKind() == kinds.DaemonSet {
		return commands.Kubectl("delete", name, "-n", workload.Namespace)
	}
	return commands.Kubectl("scale", name, "--replicas", "0", "-n", workload.Namespace)
}
