package observe

import (
	"regexp"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

func (o *Observer) newPodReader(queries []wait.PodQuery) *pods.Reader {
	var expected []object.Ref
	var live []*unstructured.Unstructured
	for _, query := range queries {
		if o.OwnerLabel == "" {
			expected = append(expected, query.Planned.Ref)
		}
		if query.Live != nil && !query.IsSkipped {
			live = append(live, query.Live)
		}
	}
	reader := pods.NewReader(o.Client, expected...)
	reader.Expect(live)
	return reader
}

func (o *Observer) listPods(reader *pods.Reader, query wait.PodQuery) wait.Pods {
	found := wait.Pods{ID: query.ID}
	live := query.Live
	switch {
	case query.IsSkipped:
	case query.IsOperated:
		found.All, found.Err = reader.FindOperated(o.ctx, live, query.Since)
	default:
		found.All, found.Err = reader.Find(o.ctx, live)
	}
	found.IsUnknown = pods.IsListFailure(found.Err)
	found.IsForbidden = apierrors.IsForbidden(found.Err)
	found.Troubles = readiness.JudgePods(live, found.All)
	finder := o.newFinder(reader)
	if len(found.Troubles) > 0 && query.ReadsEvents {
		found.Troubles = finder.Judge(o.ctx, live, found.All)
	}
	if len(found.Troubles) > 0 && !found.Troubles[0].IsOrdinary() {
		found.Reason = finder.Describe(o.ctx, live, found.Troubles[0])
	}
	if found.Reason == "" && query.IsOperated && query.ReadsEvents {
		below := o.Owned.Find(o.ctx, reader, live).Troubles // the cause of a failure reports an error
		if len(below) > 0 && !below[0].Pod.IsOrdinary() {
			found.Reason = finder.DescribeOwned(o.ctx, live, below[0])
		}
	}
	found.LacksRoom = query.ChecksRoom && o.lacksRoom(reader, live, found.All)
	return found
}

func (o *Observer) deletePod(r wait.DeletePod) wait.PodDeletion {
	err := o.DeletePod(r.Planned, r.Pod)
	return wait.PodDeletion{ID: r.ID, Name: r.Pod.GetName(), Err: err, HasChanged: apierrors.IsConflict(err) || apierrors.IsNotFound(err)}
}

// lackOfRoom matches the reasons of the scheduler and of admission that other Pods can cause.
var lackOfRoom = regexp.MustCompile(`Insufficient |Too many pods|anti-affinity|free ports|topology spread|volume count|exceeded quota`)

// lacksRoom reports whether the cluster can't schedule or admit a Pod of a workload.
func (o *Observer) lacksRoom(reader *pods.Reader, live *unstructured.Unstructured, all []readiness.Pod) bool {
	for _, pod := range all {
		scheduled := readiness.FindCondition(pod.Object, "PodScheduled")
		if scheduled.Status == "False" && lackOfRoom.MatchString(scheduled.Message) {
			return true
		}
	}
	return lackOfRoom.MatchString(o.findRefusalOfPods(reader, live))
}

// findRefusalOfPods returns why the server refuses the Pods of a workload. It is "" if that is unknown.
func (o *Observer) findRefusalOfPods(reader *pods.Reader, live *unstructured.Unstructured) string {
	return readiness.FindRefusalOfPods(live, func() []readiness.Event {
		events, _ := reader.ListEvents(o.ctx, live)
		return events
	})
}

// readCreation finds no fault if it can't read something. The run then waits as usual.
func (o *Observer) readCreation(r wait.ReadCreation) wait.Creation {
	for _, claim := range o.listFirstClaims(r.Live) {
		class := readiness.FindDecidingClass(claim.Object)
		if class != "" && o.readClass(claim.Object).Binding == readiness.NoClass {
			fault := "PVC " + claim.GetName() + " gets no volume: StorageClass " + class + " doesn't exist"
			return wait.Creation{ID: r.ID, Fault: fault, LacksClass: true}
		}
	}
	if !kinds.IsWorkload(object.RefOf(r.Live.Object)) {
		return wait.Creation{ID: r.ID}
	}
	refusal := o.findRefusalOfPods(pods.NewReader(o.Client), r.Live)
	if strings.Contains(refusal, "exceeded quota") || strings.Contains(refusal, "failed quota") {
		return wait.Creation{ID: r.ID, Fault: "a quota refuses its Pods: " + refusal}
	}
	return wait.Creation{ID: r.ID}
}

// listFirstClaims returns a claim itself, or the readable claims of a StatefulSet's first Pod.
func (o *Observer) listFirstClaims(live *unstructured.Unstructured) (claims []*unstructured.Unstructured) {
	ref := object.RefOf(live.Object)
	if ref.GroupKind() == kinds.PersistentVolumeClaim {
		return append(claims, live)
	}
	for _, use := range kinds.ListClaimUses(ref, live.Object) {
		if use.Template == nil || !strings.HasSuffix(use.Name, "-0") {
			continue
		}
		m, err := o.Client.Mapping(o.ctx, kinds.PersistentVolumeClaim, "v1")
		if err != nil {
			return nil
		}
		claim, err := o.Client.Get(o.ctx, m, ref.Namespace, use.Name)
		if err == nil {
			claims = append(claims, claim)
		}
	}
	return claims
}

func (o *Observer) readClass(claim map[string]any) wait.Class {
	return wait.Class{Name: readiness.FindDecidingClass(claim), Binding: pods.NewReader(o.Client).FindBinding(o.ctx, claim)}
}

func (o *Observer) readLastEvent(r wait.ReadEvents) wait.LastEvent {
	events, err := pods.NewReader(o.Client).ListEvents(o.ctx, r.Live)
	found := wait.LastEvent{ID: r.ID, Err: err}
	if len(events) > 0 {
		found.At = events[0].Last
	}
	return found
}
