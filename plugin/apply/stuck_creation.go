package apply

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// classGrace lets an operator or a driver of the same run create a storage class. It also lets a claim bind to
// a new volume, which the cluster only retries every 15 seconds.
const classGrace = time.Minute

// watchCreation fails a new object if the cluster keeps refusing what it needs: Pods because of a quota, or a
// volume because its class is missing. Such an object has no Pod with a fault. It needs the policy FailIfStuck.
func (r *run) watchCreation(n *node) {
	o := n.planned
	isNew := o.Op == plan.OpCreate || (o.Awaited && !o.Op.Writes())
	canGetStuck := o.Ref.GroupKind() == kinds.PersistentVolumeClaim || kinds.FindWorkload(o.Ref.GroupKind()).RollsOut
	if r.exec.Policy.Stuck == FailIfStuck && isNew && canGetStuck {
		r.schedule(podsAfter, func() { r.lookAtCreation(n, time.Time{}) })
	}
}

// lookAtCreation looks outside the loop. since is the time of the first of the looks that found a fault.
func (r *run) lookAtCreation(n *node, since time.Time) {
	if n.phase != phaseWaiting {
		return
	}
	live := n.latest
	go func() {
		fault := r.findCreationFault(live)
		r.post(func() {
			switch {
			case n.phase != phaseWaiting:
			case fault.Text == "":
				r.schedule(podsEvery, func() { r.lookAtCreation(n, time.Time{}) })
			case since.IsZero():
				now := r.clock.Now()
				r.schedule(podsEvery, func() { r.lookAtCreation(n, now) })
			case r.clock.Since(since) < fault.Grace:
				r.schedule(podsEvery, func() { r.lookAtCreation(n, since) })
			default:
				n.isStuck = true
				r.failWithCause(n, explanation{reason: r.scrub(n.planned, fault.Text)})
			}
		})
	}()
}

// findCreationFault returns no fault if it can't read something. The run then waits as usual.
func (r *run) findCreationFault(live *unstructured.Unstructured) readiness.Fault {
	ref := object.RefOf(live.Object)
	if ref.GroupKind() == kinds.PersistentVolumeClaim {
		return r.findMissingClass(live)
	}
	for _, use := range kinds.ListClaimUses(ref, live.Object) {
		if use.Template != nil && strings.HasSuffix(use.Name, "-0") {
			fault := r.findMissingClassByName(ref.Namespace, use.Name)
			if fault.Text != "" {
				return fault
			}
		}
	}
	refusal := r.findRefusalOfPods(pods.NewReader(r.exec.Client), live)
	if strings.Contains(refusal, "exceeded quota") || strings.Contains(refusal, "failed quota") {
		return readiness.Fault{Text: "a quota refuses its Pods: " + refusal}
	}
	return readiness.Fault{}
}

// findRefusalOfPods returns why the server refuses the Pods of a workload. It is "" if that is unknown.
func (r *run) findRefusalOfPods(reader *pods.Reader, live *unstructured.Unstructured) string {
	return readiness.FindRefusalOfPods(live, func() []readiness.Event {
		events, _ := reader.ListEvents(r.work, live)
		return events
	})
}

func (r *run) findMissingClassByName(namespace, name string) readiness.Fault {
	m, err := r.exec.Client.Mapping(r.work, kinds.PersistentVolumeClaim, "v1")
	if err != nil {
		return readiness.Fault{}
	}
	claim, err := r.exec.Client.Get(r.work, m, namespace, name)
	if err != nil {
		return readiness.Fault{}
	}
	return r.findMissingClass(claim)
}

// findMissingClass returns a fault for a claim without a volume whose class doesn't exist.
func (r *run) findMissingClass(claim *unstructured.Unstructured) readiness.Fault {
	class := readiness.FindDecidingClass(claim.Object)
	if class == "" || pods.NewReader(r.exec.Client).FindBinding(r.work, claim.Object) != readiness.NoClass {
		return readiness.Fault{}
	}
	fault := readiness.Fault{Text: "claim " + claim.GetName() + " gets no volume: StorageClass " + class + " doesn't exist"}
	if slices.ContainsFunc(r.plan.Objects, mayCreateClasses) || slices.ContainsFunc(r.plan.Objects, writesVolume) {
		fault.Grace = classGrace
	}
	return fault
}

func writesVolume(o *plan.Object) bool {
	return o.Ref.Kind == kinds.PersistentVolume.Kind && o.Op.Writes() && !o.IsRemovedFromFiles()
}

func mayCreateClasses(o *plan.Object) bool {
	return o.Op == plan.OpCreate && (o.Ref.Group == kinds.StorageClass.Group || !kinds.IsBuiltIn(o.Ref.Group))
}
