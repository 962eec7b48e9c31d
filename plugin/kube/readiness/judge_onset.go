package readiness

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

const (
	// MaxClockSkew allows for the clocks of the API server and of a node.
	MaxClockSkew = 2 * time.Second
	// firstBackOff doubles with each restart, up to maxBackOff. A kubelet may restart a container maxRestartLag late.
	firstBackOff  = 10 * time.Second
	maxBackOff    = 5 * time.Minute
	maxRestartLag = 15 * time.Second
	// minUnreadyTime is how long a readiness probe may fail during a normal start.
	minUnreadyTime = time.Minute
)

// Onset has the times of a Pod's trouble. It is zero without a Pod.
type Onset struct {
	// Created is the creation of the Pod. LastStart is the last start of the container in trouble, or zero.
	Created, LastStart time.Time
	// Began is the first failure. For a container that restarts, it is the earliest time that fits its back-offs.
	Began time.Time
	// FirstBadStart is the start of the container's first run that has crashed, estimated like Began. It may be zero.
	FirstBadStart time.Time
	// WasReady is also set for a moment of readiness between two crashes.
	WasReady bool
	// IsFailing is false for a Pod that may still be starting, or that has recovered.
	IsFailing bool
}

// FindOnset dates a trouble. A Pod only remembers its last crash, so each earlier run counts as equally long.
func (t Trouble) FindOnset(now time.Time) Onset {
	if t.Pod.Unstructured == nil {
		return Onset{}
	}
	pod := readPod(t.Pod.Unstructured)
	o := Onset{Created: t.Pod.GetCreationTimestamp().Time, IsFailing: t.IsBroken()}
	o.Began = o.Created
	ready := FindCondition(t.Pod.Object, "Ready")
	if hasBeenReady(ready, pod) {
		o.WasReady = true
		o.IsFailing = true
		o.Began = ready.Changed
	}
	for _, c := range listContainers(pod) {
		if c.Name != t.Container {
			continue
		}
		o.addCrashes(c)
		if c.State.Running != nil {
			o.LastStart = c.State.Running.StartedAt.Time
			hasPassedStartup := ptr.Deref(c.Started, true) && c.role != roleInit
			o.IsFailing = o.IsFailing || (hasPassedStartup && t.HasOwnReason() && now.Sub(o.LastStart) > minUnreadyTime)
		}
		if c.hasOutlivedCrashes(now) {
			o.IsFailing = false
		}
	}
	return o
}

// hasBeenReady reports whether the condition Ready has changed since the start of its Pod.
func hasBeenReady(ready Condition, pod *corev1.Pod) bool {
	start := pod.Status.StartTime
	return start != nil && ready.Changed.Sub(start.Time) > time.Second
}

// hasOutlivedCrashes reports whether a ready container has rarely crashed, or runs much longer than before its last crash.
func (c container) hasOutlivedCrashes(now time.Time) bool {
	last := c.LastTerminationState.Terminated
	if !c.Ready || c.State.Running == nil || last == nil {
		return false
	}
	length := last.FinishedAt.Sub(last.StartedAt.Time)
	return c.RestartCount < MinRestarts || now.Sub(c.State.Running.StartedAt.Time) > 2*length+maxRestartLag
}

func (o *Onset) addCrashes(c container) {
	last := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
	if last == nil || last.StartedAt.Unix() <= 0 { // a start error is dated to 1970
		return
	}
	earlierRuns := int(c.RestartCount)
	if c.State.Running != nil {
		earlierRuns--
	}
	length := last.FinishedAt.Sub(last.StartedAt.Time)
	o.LastStart = last.StartedAt.Time
	o.FirstBadStart = o.LastStart
	var backOff time.Duration // the first restart has none
	for range earlierRuns {
		o.FirstBadStart = o.FirstBadStart.Add(-length - backOff - maxRestartLag)
		backOff = min(max(2*backOff, firstBackOff), maxBackOff)
	}
	if o.FirstBadStart.Before(o.Created) {
		o.FirstBadStart = o.Created
	}
	if o.WasReady {
		o.Began = o.FirstBadStart.Add(length)
	}
}

// Rollout is what a workload reports about its present template. It is zero if the workload doesn't tell.
type Rollout struct {
	// IsComplete is set if all Pods have been ready with the template, and IsUnfinished if they never were.
	IsComplete, IsUnfinished bool
	// Completed may be zero although IsComplete is set.
	Completed time.Time
}

// FindRollout reads the status of a workload. pods may be empty.
func FindRollout(workload *unstructured.Unstructured, pods []Pod) Rollout {
	status := fields.MapAt(workload.Object, "status")
	for _, c := range fields.MapsAt(status, "conditions") {
		if c["type"] != "Progressing" {
			continue
		}
		if c["reason"] != "NewReplicaSetAvailable" {
			return Rollout{IsUnfinished: true}
		}
		if isAboutEarlierTemplate(c, pods) {
			return Rollout{}
		}
		completed, _ := time.Parse(time.RFC3339, fields.TextAt(c, "lastUpdateTime")) // zero if it can't be read
		return Rollout{IsComplete: true, Completed: completed}
	}
	if current := fields.TextAt(status, "currentRevision"); current != "" {
		isUpdated := current == fields.TextAt(status, "updateRevision")
		// A new StatefulSet starts with equal revisions.
		return Rollout{IsComplete: isUpdated && workload.GetGeneration() > 1, IsUnfinished: !isUpdated}
	}
	count := counts(workload)
	return Rollout{IsUnfinished: count("updatedNumberScheduled") < count("desiredNumberScheduled")}
}

var replicaSetInMessage = regexp.MustCompile(`^ReplicaSet "([^"]+)"`)

// isAboutEarlierTemplate reports whether a condition names another ReplicaSet than that of the new Pods. If the
// controller's write of the status conflicts at the start of a rollout, it keeps the condition of the last one.
func isAboutEarlierTemplate(condition map[string]any, pods []Pod) bool {
	named := replicaSetInMessage.FindStringSubmatch(fields.TextAt(condition, "message"))
	if named == nil {
		return false
	}
	return slices.ContainsFunc(pods, func(pod Pod) bool {
		owner := metav1.GetControllerOfNoCopy(pod)
		return pod.Age == New && owner != nil && owner.Name != named[1]
	})
}
