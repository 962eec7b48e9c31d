package handover

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxNames limits the names in one message.
const maxNames = 3

// rivalry is a departing workload that can't run beside a new one.
type rivalry struct {
	old *Departing
	new *plan.Object
	// shared is a text such as "both write to claim data".
	shared string
}

// planRivals deletes each departing workload before a new one that it can't run beside. If one of them stays, the new one is refused.
func (s *search) planRivals(ctx context.Context) error {
	all, err := s.findRivalries(ctx)
	if err != nil {
		return err
	}
	if len(all) == 0 {
		return nil
	}
	obstacle := slices.IndexFunc(s.plan.Objects, keepsDeletions)
	for _, r := range all {
		why := r.old.explainStaying()
		switch {
		case why != "":
			r.refuse("", "The old one stays: "+why+". Delete it or scale it to zero first.")
		case r.old.deletion == nil:
			r.refuse(plan.Prune, "Use --prune, which deletes the old one first.")
		case obstacle >= 0:
			r.refuse("", "The old one stays until "+s.plan.Objects[obstacle].Ref.Brief()+" can be applied.")
		}
	}
	for _, r := range all {
		if !r.new.HasRival {
			addWait(r.new, plan.Wait{For: r.old.Ref, Until: plan.UntilDeleted})
			old := &r.old.deletion.Handover
			old.Successors = append(old.Successors, r.new)
			old.Shared = cmp.Or(old.Shared, r.shared)
		}
	}
	return nil
}

// keepsDeletions reports whether an object that can't be written makes the run keep all departing ones.
func keepsDeletions(o *plan.Object) bool {
	return !o.IsRemovedFromFiles() && !o.Strategy.FailureIgnored && (o.Op.IsRefusal() || o.Op == plan.OpError)
}

func (r rivalry) refuse(remedy plan.Remedy, wayOn string) {
	r.new.RefuseUnless(remedy, fmt.Sprintf("it can't run beside %s, which is no longer wanted: %s.\n%s",
		r.old.Ref.Brief(), r.shared, wayOn))
	r.new.HasRival = true
}

// explainStaying returns why --prune can't delete a workload first, or "".
func (d *Departing) explainStaying() string {
	o := d.deletion
	switch {
	case o == nil:
		return d.WhyStays
	case o.Op != plan.OpDelete:
		return "its deletion is refused"
	case o.Strategy.Propagation == metav1.DeletePropagationOrphan:
		return "its deletion would leave its Pods running"
	case len(o.ListLostClaims()) > 0:
		return "its deletion would also delete the claim " + wording.List(o.NameLostClaims(), maxNames)
	}
	return ""
}

func (s *search) findRivalries(ctx context.Context) (all []rivalry, _ error) {
	holders := s.indexDeparting()
	for _, o := range s.plan.Objects {
		if len(holders) == 0 || !rollsOut(o.Ref) || !o.Op.Writes() || o.IsRemovedFromFiles() {
			continue
		}
		for _, old := range findCandidates(holders, o) {
			shared, err := s.describeShared(ctx, old, o)
			if err := s.tolerate(o.Ref.Brief()+" can run beside "+old.Ref.Brief(), err); err != nil {
				return nil, err
			}
			if shared != "" {
				all = append(all, rivalry{old, o, shared})
			}
		}
	}
	return all, nil
}

// resource is a claim or a host port.
type resource struct {
	claim object.Ref
	port  hostPort
}

// listResources returns the claims and the host ports of a workload's Pods. Ports have no address.
func listResources(ref object.Ref, body map[string]any) (all []resource) {
	for _, use := range kinds.ListClaimUses(ref, body) {
		all = append(all, resource{claim: newClaimRef(ref, use)})
	}
	for _, port := range listHostPorts(ref, body) {
		all = append(all, resource{port: hostPort{number: port.number, protocol: port.protocol}})
	}
	return all
}

func (s *search) indexDeparting() map[resource][]*Departing {
	all := slices.Clone(s.Staying)
	for _, o := range s.plan.Objects {
		if o.IsRemovedFromFiles() {
			all = append(all, Departing{Ref: o.Ref, Live: o.Live, deletion: o})
		}
	}
	holders := map[resource][]*Departing{}
	for i, d := range all {
		if !rollsOut(d.Ref) {
			continue
		}
		for _, r := range listResources(d.Ref, d.Live) {
			holders[r] = append(holders[r], &all[i])
		}
	}
	return holders
}

// findCandidates returns the departing workloads with a claim or a host port that a workload starts to use.
func findCandidates(holders map[resource][]*Departing, o *plan.Object) (found []*Departing) {
	after := o.PredictResult()
	if countReplicas(after) == 0 {
		return nil
	}
	var used []resource
	if countReplicas(o.Live) > 0 {
		used = listResources(o.Ref, o.Live)
	}
	for _, r := range listResources(o.Ref, after) {
		for _, old := range holders[r] {
			if !slices.Contains(used, r) && !slices.Contains(found, old) {
				found = append(found, old)
			}
		}
	}
	return found
}

// describeShared returns what two workloads can't share, or "". A workload without replicas and Pods needs nothing.
func (s *search) describeShared(ctx context.Context, old *Departing, o *plan.Object) (string, error) {
	if countReplicas(old.Live) == 0 {
		running, err := s.listUnfinishedPods(ctx, old)
		if len(running) == 0 {
			return "", err
		}
	}
	shared, err := s.describeSharedClaim(ctx, old, o)
	if err != nil {
		return shared, err
	}
	if shared != "" {
		return shared, nil
	}
	return s.describeSharedPort(ctx, old, o)
}

// listUnfinishedPods returns the Pods of a workload that haven't finished. Terminating ones may still run.
func (s *search) listUnfinishedPods(ctx context.Context, d *Departing) ([]readiness.Pod, error) {
	all, err := s.Pods.Find(ctx, &unstructured.Unstructured{Object: d.Live})
	if pods.IsListFailure(err) {
		return nil, err
	}
	return slices.DeleteFunc(all, func(pod readiness.Pod) bool {
		phase := fields.TextAt(pod.Object, "status", "phase")
		return phase == "Succeeded" || phase == "Failed"
	}), nil
}
