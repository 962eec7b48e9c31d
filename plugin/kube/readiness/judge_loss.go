package readiness

import (
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Loss is the trouble of a Pod that has ended or was deleted.
type Loss struct {
	// Event is about the Pod. It isn't masked.
	Event
	// Pod is nil if it was deleted.
	Pod *unstructured.Unstructured
	// IsForced is set if the cluster has ended the Pod. A rollout, a scaling or a drain may have deleted any other Pod.
	IsForced bool
}

// JudgeLoss returns the event that best explains the end of a Pod. pod is nil if it was deleted. The events start
// with the newest.
func JudgeLoss(pod *unstructured.Unstructured, events []Event) (loss Loss, found bool) {
	if i := slices.IndexFunc(events, Event.isRemoval); i >= 0 {
		return Loss{Event: events[i], Pod: pod, IsForced: true}, true
	}
	if pod != nil && isEvicted(pod) { // its event has expired
		event := Event{
			Name:    pod.GetName(),
			Reason:  reasonEvicted,
			Message: strings.TrimSpace(fields.TextAt(pod.Object, "status", "message")),
			Last:    findLastTransition(pod),
		}
		return Loss{Event: event, Pod: pod, IsForced: true}, true
	}
	stop := slices.IndexFunc(events, Event.isStop)
	for _, e := range events {
		isAfterStop := stop >= 0 && !e.Last.Before(events[stop].Last)
		if e.IsWarning() && !e.isRetry() && !isAfterStop {
			return Loss{Event: e, Pod: pod, IsForced: isEndedByNode(pod) && !e.IsPartOfStart()}, true
		}
	}
	return Loss{}, false
}

// IsOfEarlierTemplate reports whether a workload's Pod template was written after the loss.
func (l Loss) IsOfEarlierTemplate(workload *unstructured.Unstructured) bool {
	written := workload.GetCreationTimestamp().Time
	for _, entry := range fields.MapsAt(fields.MapAt(workload.Object, "metadata"), "managedFields") {
		at, err := time.Parse(time.RFC3339, fields.TextAt(entry, "time"))
		if err == nil && at.After(written) && fields.MapAt(entry, "fieldsV1", "f:spec", "f:template") != nil {
			written = at
		}
	}
	return l.Last.Before(written)
}

const reasonEvicted = "Evicted"

// IsEviction reports whether a kubelet has ended the Pod for its use of a resource. Tools that drain nodes use the
// same reason in normal events.
func (e Event) IsEviction() bool { return e.Reason == reasonEvicted && e.Type != "Normal" }

// IsPreemption reports whether the Pod had to make room for one with a higher priority.
func (e Event) IsPreemption() bool { return e.Reason == "Preempted" || e.Reason == "Preempting" }

// IsPartOfStart reports whether healthy Pods often get this warning before they are ready.
func (e Event) IsPartOfStart() bool { return e.Reason == "Unhealthy" || e.Reason == "FailedScheduling" }

func (e Event) isRemoval() bool {
	isByTaint := e.Reason == "TaintManagerEviction" && !strings.HasPrefix(e.Message, "Cancelling")
	return e.IsEviction() || e.IsPreemption() || isByTaint
}

// ListRemovalReasons returns the reasons that an event about the forced removal of a Pod may have.
func ListRemovalReasons() []string {
	return []string{reasonEvicted, "Preempted", "Preempting", "TaintManagerEviction"}
}

func (e Event) isStop() bool {
	return e.Reason == "Killing" && strings.HasPrefix(e.Message, "Stopping")
}

// isRetry reports whether a warning only follows another one, which has the reason.
func (e Event) isRetry() bool {
	return e.Reason == "BackOff" || e.Message == "Error: ErrImagePull" || e.Message == "Error: ImagePullBackOff"
}

func isEvicted(pod *unstructured.Unstructured) bool {
	return kinds.HasFinished(pod.Object) && fields.TextAt(pod.Object, "status", "reason") == reasonEvicted
}

func findLastTransition(pod *unstructured.Unstructured) time.Time {
	last := pod.GetCreationTimestamp().Time
	for _, c := range readPod(pod).Status.Conditions {
		if c.LastTransitionTime.After(last) {
			last = c.LastTransitionTime.Time
		}
	}
	return last
}

// isEndedByNode reports whether an ended Pod was meant to keep running. A controller would have deleted it.
func isEndedByNode(pod *unstructured.Unstructured) bool {
	return pod != nil && pod.GetDeletionTimestamp() == nil && fields.TextAt(pod.Object, "spec", "restartPolicy") == "Always"
}
