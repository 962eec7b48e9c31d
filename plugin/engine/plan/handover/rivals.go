package handover

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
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
	for _, r := range all {
		problem := fmt.Sprintf("it can't run beside %s, which is no longer wanted: %s", r.old.Ref.Brief(), r.shared)
		s.refuseIfStaying(r.old, r.new, problem)
	}
	for _, r := range all {
		if !r.new.Ownership.HasRival {
			addWait(r.new, plan.Wait{For: r.old.Ref, Until: plan.UntilDeleted, Purpose: plan.ForRival})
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

// refuseIfStaying refuses a successor unless the run can delete a departing object first.
func (s *search) refuseIfStaying(old *Departing, successor *plan.Object, problem string) {
	why := old.explainStaying()
	switch {
	case old.isMissing:
		refuseSuccessor(successor, "", problem, "The old one is deleted, but its Pods still run. Apply again after they have ended.")
	case why != "" && kinds.FindWorkload(old.Ref.GroupKind()).RollsOut:
		refuseSuccessor(successor, "", problem, "The old one stays: "+why+". Delete it or scale it to zero first.")
	case why != "":
		refuseSuccessor(successor, "", problem, "The old one stays: "+why+". Delete it first.")
	case old.deletion == nil:
		refuseSuccessor(successor, plan.Prune, problem, "Use --prune, which deletes the old one first.")
	case s.obstacle != nil:
		refuseSuccessor(successor, "", problem, "The old one stays until "+s.obstacle.Ref.Brief()+" can be applied.")
	}
}

func refuseSuccessor(o *plan.Object, remedy plan.Remedy, problem, wayOn string) {
	o.RefuseUnless(remedy, problem+".\n"+wayOn)
	o.Ownership.HasRival = true
	o.DryRun.Unverified = ""
	o.Handover.Waits = nil
}

// explainStaying returns why --prune can't delete an object first, or "".
func (d *Departing) explainStaying() string {
	o := d.deletion
	switch {
	case o == nil:
		return d.WhyStays
	case o.Op != plan.OpDelete:
		return "its deletion is refused"
	case kinds.IsWorkload(o.Ref) && o.Strategy.Propagation == metav1.DeletePropagationOrphan:
		return "its deletion would leave its Pods running"
	case len(o.ListLostClaims()) > 0:
		return describeLostClaims(o)
	}
	return o.Handover.Loss
}

func (s *search) findRivalries(ctx context.Context) (all []rivalry, _ error) {
	holders := s.indexDeparting()
	for _, o := range s.plan.Objects {
		if !kinds.FindWorkload(o.Ref.GroupKind()).RollsOut || !o.Op.Writes() || o.IsRemovedFromFiles() {
			continue
		}
		candidates := findCandidates(holders, o)
		for _, old := range candidates {
			shared, err := s.describeShared(ctx, old, o)
			if shared != "" && cluster.JudgeRead(err) == cluster.ReadDenied {
				o.Handover.OtherWriters = append(o.Handover.OtherWriters, plan.Writer{Ref: old.Ref, Shared: shared, ReadErr: err})
				continue
			}
			if err := s.tolerate(o.Ref.Brief()+" can run beside "+old.Ref.Brief(), err); err != nil {
				return nil, err
			}
			if shared != "" {
				all = append(all, rivalry{old, o, shared})
			}
		}
		live, err := s.findLiveRivals(ctx, o, candidates)
		if err := s.tolerate("other Pods in namespace "+o.Ref.Namespace+" write to the volumes of new workloads", err); err != nil {
			return nil, err
		}
		all = append(all, live...)
	}
	return all, nil
}

// resource is a claim, a directory outside the Pod, or a host port.
type resource struct {
	claim     object.Ref
	directory string
	port      hostPort
}

// listResources returns the resources of a workload's Pods. Ports have no address.
func listResources(ref object.Ref, body map[string]any) (all []resource) {
	for _, use := range kinds.ListClaimUses(ref, body) {
		all = append(all, resource{claim: newClaimRef(ref, use)})
	}
	for _, directory := range kinds.ListWrittenDirectories(kinds.PodSpec(ref, body)) {
		all = append(all, resource{directory: directory})
	}
	for _, port := range listHostPorts(ref, body) {
		all = append(all, resource{port: hostPort{number: port.number, protocol: port.protocol}})
	}
	return all
}

func (s *search) indexDeparting() map[resource][]*Departing {
	holders := map[resource][]*Departing{}
	for _, ref := range slices.SortedFunc(maps.Keys(s.departing), object.CompareRefs) {
		if !kinds.FindWorkload(ref.GroupKind()).RollsOut {
			continue
		}
		for _, r := range listResources(ref, s.departing[ref].Live) {
			holders[r] = append(holders[r], s.departing[ref])
		}
	}
	return holders
}

// listNewResources returns the resources that a workload starts to use.
func listNewResources(o *plan.Object) []resource {
	after := o.PredictResult()
	if kinds.CountReplicas(after) == 0 {
		return nil
	}
	used := sets.New[resource]()
	if kinds.CountReplicas(o.Live) > 0 {
		used.Insert(listResources(o.Ref, o.Live)...)
	}
	return slice.Reject(listResources(o.Ref, after), used.Has)
}

// findCandidates returns the departing workloads whose templates have a resource that a workload starts to use.
func findCandidates(holders map[resource][]*Departing, o *plan.Object) (found []*Departing) {
	for _, r := range listNewResources(o) {
		for _, old := range holders[r] {
			if !slices.Contains(found, old) {
				found = append(found, old)
			}
		}
	}
	return found
}

// describeShared returns what two workloads can't share, or "". A workload without replicas and Pods needs nothing. With
// an error, the text is that of describeSharedClaim.
func (s *search) describeShared(ctx context.Context, old *Departing, o *plan.Object) (string, error) {
	if kinds.CountReplicas(old.Live) == 0 {
		running, err := s.listUnfinishedPods(ctx, old)
		if len(running) == 0 {
			return "", err
		}
	}
	shared, err := s.describeSharedVolume(ctx, volumeUser{old.Ref, old.Live, kinds.IsRecreated(old.Live)}, o)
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
	return slices.DeleteFunc(all, func(pod readiness.Pod) bool { return kinds.HasFinished(pod.Object) }), nil
}
