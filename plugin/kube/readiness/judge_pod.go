package readiness

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Trouble is the reason why a Pod isn't ready, or hasn't finished. Its texts aren't masked.
type Trouble struct {
	Pod Pod
	// Reason is empty for a Pod without trouble.
	Reason string
	// Output may quote the Pod's variables: a termination message, a start error or the output of a probe. It
	// needs the same masking as a log. OutputIsLog says that the kubelet has copied it from the log.
	Output      string
	OutputIsLog bool
	// Container is the container in trouble. Previous says that the log of its last run helps.
	Container string
	Previous  bool
	// FailingSince is set for a running container of a Pod that has been ready. Its log before that time
	// doesn't explain the trouble.
	FailingSince time.Time
	// Waiting is the kubelet's reason why that container waits, such as ImagePullBackOff.
	Waiting string
	Ending  Ending
	// Restarts is the count of that container.
	Restarts int
	Fault    Fault
	// NeedsDeletion is set for an old Pod that its workload doesn't replace until it is ready.
	NeedsDeletion bool
	rank          rank
}

// Ending says why a container has ended.
type Ending int

// The endings of a container.
const (
	NotEnded Ending = iota
	Exited
	NotStarted // the runtime couldn't start its command
	OutOfMemory
	KilledByProbe
	Evicted // or rejected by its node
)

// rank orders troubles. A higher one is more telling.
type rank int

const (
	rankReplaced    rank = iota + 1 // the Pod has ended, and another one takes its place
	rankOld                         // an old Pod holds up the rollout
	rankReady                       // only a trouble for a Pod that has to end
	rankUnready                     // a main container runs and isn't ready
	rankCreating                    // part of a normal start
	rankSidecar                     // a sidecar runs and isn't ready
	rankInit                        // an init container still runs
	rankWarned                      // the kubelet has reported why
	rankUnscheduled                 // no node takes the Pod
	rankBroken                      // a container or the Pod has failed
	rankFaulty                      // and it rarely recovers
)

// IsBroken reports whether a container or the Pod has failed.
func (t Trouble) IsBroken() bool {
	return t.Ending != NotEnded || t.Fault != Fault{} || !isCreating(t.Waiting)
}

// NameFault returns the text of the fault that a trouble has or leads to, or "". It stays the same between the
// restarts of a container.
func (t Trouble) NameFault() string {
	if t.Fault.Text == "" && t.Ending != NotEnded {
		return crashLoop.Text
	}
	return t.Fault.Text
}

// IsUnscheduled reports whether the Pod waits for a node.
func (t Trouble) IsUnscheduled() bool {
	return t.Container == "" && !t.IsBroken() && fields.TextAt(t.Pod.Object, "spec", "nodeName") == ""
}

// IsOrdinary reports whether the main containers run, and the kubelet has reported nothing.
func (t Trouble) IsOrdinary() bool { return t.rank == rankReady || t.rank == rankUnready }

// HasOwnReason reports whether the Pod is more than starting, stopping or already replaced.
func (t Trouble) HasOwnReason() bool { return t.rank >= rankWarned || t.NeedsDeletion }

// HasLog reports whether the container in trouble has run.
func (t Trouble) HasLog() bool {
	return t.Container != "" && t.Ending != NotStarted && (t.Ending != NotEnded || t.Waiting == "")
}

// JudgePod returns the trouble of the Pod itself, or else of the container in the worst state.
func JudgePod(p Pod) Trouble {
	pod := readPod(p.Unstructured)
	worst := Trouble{}
	containers := listContainers(pod)
	events := DropPastProbes(p.Unstructured, p.Events)
	hasStarted := slices.ContainsFunc(containers, func(c container) bool {
		return c.State.Waiting == nil || !isCreating(c.waitingReason())
	})
	if hasStarted || slices.ContainsFunc(events, func(e Event) bool { return e.Reason == "Pulling" }) {
		// The Pod has its volumes and its network, so the warnings about them are over.
		events = slice.Filter(events, func(e Event) bool { return e.Reason == "Unhealthy" || e.Reason == "Killing" })
	}
	ready := FindCondition(p.Object, "Ready")
	for _, c := range containers {
		t := c.withFailedPull(p.Events).judge(events)
		if t.Ending == NotEnded {
			t.FailingSince = c.findFirstFailedProbe(ready, pod)
		}
		if t.rank > worst.rank {
			worst = t
		}
	}
	scheduled := FindCondition(p.Object, "PodScheduled")
	disrupted := FindCondition(p.Object, "DisruptionTarget")
	hasFailed := pod.Status.Phase == corev1.PodFailed
	switch {
	case pod.Status.Phase == corev1.PodSucceeded && pod.Status.Reason == "":
		worst = Trouble{}
	case hasFailed && pod.Status.Reason == "DeadlineExceeded":
		worst = Trouble{
			Reason:    joinTexts(pod.Status.Reason, pod.Status.Message),
			Container: worst.Container,
			Ending:    Exited,
			rank:      rankBroken,
		}
	case kinds.HasEnded(p.Object) && pod.Status.Reason != "":
		worst = Trouble{Reason: joinTexts(pod.Status.Reason, pod.Status.Message), Ending: Evicted, rank: rankBroken}
	case hasFailed && disrupted.Status == "True":
		worst = Trouble{Reason: joinTexts("Evicted", disrupted.Text()), Ending: Evicted, rank: rankBroken}
	case hasFailed:
		worst.Fault = Fault{}
	case scheduled.Status == "False" && worst.rank < rankUnscheduled:
		worst = Trouble{Reason: explainUnscheduled(scheduled, pod), rank: rankUnscheduled}
	case pod.Status.Phase == corev1.PodPending && pod.Spec.NodeName == "" && len(containers) == 0:
		worst = Trouble{Reason: "not scheduled yet", rank: rankCreating}
	case worst.rank == rankReady && ready.Status == "False" && ready.Reason != "ContainersNotReady":
		worst = Trouble{
			Reason: joinTexts("its containers are ready, but the Pod isn't", ready.Message),
			rank:   rankWarned,
		}
	}
	worst.Pod = p
	return worst
}

// readPod returns an empty Pod if the object has another form.
func readPod(u *unstructured.Unstructured) *corev1.Pod {
	pod := &corev1.Pod{}
	parts := map[string]any{"spec": u.Object["spec"], "status": u.Object["status"]}
	if runtime.DefaultUnstructuredConverter.FromUnstructured(parts, pod) != nil {
		return &corev1.Pod{}
	}
	return pod
}

func joinTexts(reason, message string) string {
	return Condition{Reason: reason, Message: strings.TrimSpace(message)}.Text()
}

// IsRejected reports whether the kubelet has refused to run the Pod.
func (p Pod) IsRejected() bool {
	return kinds.HasEnded(p.Object) && strings.HasPrefix(fields.TextAt(p.Object, "status", "message"), "Pod was rejected")
}

// CountCrashes returns how often the containers of the Pod have ended in vain.
func (p Pod) CountCrashes() (count int) {
	for _, c := range listContainers(readPod(p.Unstructured)) {
		count += int(c.RestartCount)
		if c.isDown() {
			count++
		}
	}
	return count
}

// CountFailures counts back-offs and failed pulls, as the limit of a package does. The kubelet restarts
// a container at once after its first crash, so there are as many back-offs as restarts. A container
// that runs again has no failures, so that a later run can wait for it.
func (p Pod) CountFailures() (count int) {
	if kinds.HasEnded(p.Object) { // its controller decides whether to replace it
		return 0
	}
	for _, c := range listContainers(readPod(p.Unstructured)) {
		reason := c.waitingReason()
		switch {
		case reason == "CrashLoopBackOff":
			count += max(1, int(c.RestartCount))
		case reason == "ErrImagePull":
			count++
		case reason == "ImagePullBackOff", reason == "ErrImageNeverPull": // a back-off follows a failed pull; the other error is final
			count += 2
		case c.isDown():
			count += int(c.RestartCount)
		}
	}
	return count
}

// ListStarted returns the names of the containers that have a log, with init containers first.
func (p Pod) ListStarted() (names []string) {
	status := readPod(p.Unstructured).Status
	for _, c := range slices.Concat(status.InitContainerStatuses, status.ContainerStatuses) {
		if c.State.Waiting == nil || c.LastTerminationState.Terminated != nil {
			names = append(names, c.Name)
		}
	}
	return names
}
