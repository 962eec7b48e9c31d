package effects

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// permit is a place in a network policy that allows traffic for the Pods of a selector.
type permit struct {
	selector labels.Selector
	// direction is ingress or egress. isPeer is set if the Pods are the other end of that traffic.
	direction string
	isPeer    bool
	rule      map[string]any
}

// listPermits leaves out the peers in other namespaces.
func listPermits(policy map[string]any) (all []permit) {
	spec := fields.MapAt(policy, "spec")
	for direction, peers := range map[string]string{"ingress": "from", "egress": "to"} {
		for _, rule := range fields.MapsAt(spec, direction) {
			all = append(all, permit{selector: kinds.ReadPolicySelector(policy), direction: direction, rule: rule})
			for _, peer := range fields.MapsAt(rule, peers) {
				if len(fields.MapAt(peer, "namespaceSelector")) == 0 && peer["podSelector"] != nil {
					selector := kinds.ParseSelector(fields.MapAt(peer, "podSelector"))
					all = append(all, permit{selector: selector, direction: direction, isPeer: true})
				}
			}
		}
	}
	return all
}

// isGrantedBy reports whether a policy has a permit in the same place for Pods with some labels.
func (p permit) isGrantedBy(policy map[string]any, set labels.Set) bool {
	return slices.ContainsFunc(listPermits(policy), func(other permit) bool {
		return other.direction == p.direction && other.isPeer == p.isPeer && selects(other.selector, set)
	})
}

// findCutOffPods reports the network policies that move to new Pods while the old ones still serve.
func findCutOffPods(ctx context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		if !c.Is(kinds.NetworkPolicy) || !c.IsEdit() || !c.DiffersAt("spec") {
			continue
		}
		for _, old := range cv.listReplacedWorkloads(c.Ref.Namespace) {
			isCutOff, err := cv.cutsOff(ctx, c, kinds.ReadPodLabels(old.Ref, old.Live))
			switch {
			case err != nil:
				out = append(out, notChecked(c.Ref, "Pods that it cuts off", err))
			case isCutOff:
				out = append(out, warn(c.Ref, "stops allowing the traffic of %s while its old Pods still serve. "+
					"Select the old and the new Pods for this release", old.Ref.Brief()))
			}
		}
	}
	return out
}

// listReplacedWorkloads returns the workloads whose ready Pods serve until new ones are ready.
func (cv *clusterView) listReplacedWorkloads(namespace string) []*plan.Object {
	all := slices.Clone(cv.outgoing()[namespace])
	for _, c := range cv.GroupWorkloadChanges()[namespace] {
		if c.IsEdit() && c.DiffersAt("spec", "template", "metadata", "labels") && !stopsAllPodsFirst(c) {
			all = append(all, c.Object)
		}
	}
	return slice.Filter(all, func(o *plan.Object) bool {
		return view.ReadInt(o.Live, 0, "status", "readyReplicas")+view.ReadInt(o.Live, 0, "status", "numberReady") > 0
	})
}

// cutsOff reports whether a policy takes a permit from old Pods that need it, and gives it to new ones.
func (cv *clusterView) cutsOff(ctx context.Context, policy *view.Change, old labels.Set) (bool, error) {
	for _, p := range listPermits(policy.Before) {
		if !selects(p.selector, old) || p.isGrantedBy(policy.After, old) {
			continue
		}
		getsPermit := func(c *view.Change) bool {
			next := kinds.ReadPodLabels(c.Ref, c.After)
			return c.StartsPods() && p.isGrantedBy(policy.After, next) && !p.isGrantedBy(policy.Before, next)
		}
		if !slices.ContainsFunc(cv.GroupWorkloadChanges()[policy.Ref.Namespace], getsPermit) {
			continue
		}
		if p.isPeer {
			isForSamePods := !policy.DiffersAt("spec", "podSelector")
			if isForSamePods {
				return true, nil
			}
			continue
		}
		all, err := cv.ListAfter(ctx, kinds.NetworkPolicy, policy.Ref.Namespace)
		if err != nil {
			return false, err
		}
		if p.isDeniedBy(all, old) {
			return true, nil
		}
	}
	return false, nil
}

// isDeniedBy reports whether a policy isolates some Pods, and none allows them the traffic of the permit.
func (p permit) isDeniedBy(policies view.Bodies, set labels.Set) bool {
	allows := func(rule map[string]any) bool {
		isForAllPeers := rule["from"] == nil && rule["to"] == nil
		hasPorts := rule["ports"] == nil || object.Equal(rule["ports"], p.rule["ports"])
		return (isForAllPeers && hasPorts) || object.Equal(rule, p.rule)
	}
	isIsolated := false
	for _, policy := range policies {
		spec := fields.MapAt(policy, "spec")
		if !kinds.Isolates(policy, set, p.direction) {
			continue
		}
		if slices.ContainsFunc(fields.MapsAt(spec, p.direction), allows) {
			return false
		}
		isIsolated = true
	}
	return isIsolated
}
