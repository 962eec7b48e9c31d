package readiness

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Fault is a state of a Pod that rarely ends without a change. It is zero for other states.
type Fault struct {
	// Text completes the sentence "The Pods …".
	Text string
	// Grace is how long the fault must last before it counts. --fail-fast ends a run then.
	Grace time.Duration
	// IsFinal is set if the fault can't end at all, so that no run waits for that.
	IsFinal bool
}

const (
	// MinRestarts takes a kubelet about half a minute. Many programs crash once or twice until
	// another workload has started.
	MinRestarts = 3
	// pullGrace outlasts the restart of a registry. The kubelet's fourth attempt follows after 70 seconds.
	pullGrace = 2 * time.Minute
	// createGrace lets a controller create a Secret that the container needs.
	createGrace = time.Minute
	cannotPull  = "can't pull an image"
)

var (
	crashLoop     = Fault{Text: "keep crashing"}
	missingVolume = Fault{Text: "can't mount a volume", Grace: createGrace}
	// waitingFaults are by the reason why a container waits.
	waitingFaults = map[string]Fault{
		"InvalidImageName":           {Text: cannotPull, IsFinal: true},
		"ImageInspectError":          {Text: cannotPull},
		"ErrImageNeverPull":          {Text: cannotPull},
		"ErrImagePull":               {Text: cannotPull, Grace: pullGrace},
		"ImagePullBackOff":           {Text: cannotPull, Grace: pullGrace},
		"CreateContainerConfigError": {Text: "can't create a container", Grace: createGrace},
		"CreateContainerError":       {Text: "can't create a container", Grace: createGrace},
	}
	missingSource = regexp.MustCompile(`(secret|configmap) "[^"]*" not found|references non-existent (secret|config) key`)
)

// The roles of containers, as messages name them.
const (
	roleInit    = "init container"
	roleSidecar = "sidecar"
	roleMain    = "container"
)

// container is the status of a container, with the facts of its spec.
type container struct {
	corev1.ContainerStatus
	role string
	// mustKeepRunning is set if even exit code 0 is a crash.
	mustKeepRunning bool
	spec            corev1.Container
}

// listContainers leaves out the sidecars of a Pod whose work is over, because the kubelet stops them.
func listContainers(pod *corev1.Pod) []container {
	specs := map[string]corev1.Container{}
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		specs[c.Name] = c
	}
	restartsAll := pod.Spec.RestartPolicy == corev1.RestartPolicyAlways
	isOver := pod.Status.Phase == corev1.PodFailed || (!restartsAll && len(pod.Status.ContainerStatuses) > 0 &&
		!slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
			return c.State.Terminated == nil
		}))
	var all []container
	for _, status := range pod.Status.InitContainerStatuses {
		spec := specs[status.Name]
		if ptr.Deref(spec.RestartPolicy, "") != corev1.ContainerRestartPolicyAlways {
			all = append(all, container{status, roleInit, false, spec})
		} else if !isOver {
			all = append(all, container{status, roleSidecar, true, spec})
		}
	}
	for _, status := range pod.Status.ContainerStatuses {
		all = append(all, container{status, roleMain, restartsAll, specs[status.Name]})
	}
	return all
}

func (c container) waitingReason() string {
	return ptr.Deref(c.State.Waiting, corev1.ContainerStateWaiting{}).Reason
}

func isCreating(reason string) bool {
	return reason == "" || reason == "ContainerCreating" || reason == "PodInitializing"
}

// isDown reports whether the container has crashed, and doesn't run again yet.
func (c container) isDown() bool {
	end := c.State.Terminated
	if end != nil {
		return end.ExitCode != 0 || c.mustKeepRunning
	}
	return slices.Contains([]string{"CrashLoopBackOff", "RunContainerError", "PostStartHookError"}, c.waitingReason())
}

// withFailedPull corrects the state between two failed pulls. If a Pod gets another image, the kubelet stops the old
// container, and later reports that stop as CrashLoopBackOff.
func (c container) withFailedPull(events []Event) container {
	stop := c.LastTerminationState.Terminated
	if c.waitingReason() != "CrashLoopBackOff" || stop == nil {
		return c
	}
	for _, e := range events {
		isFailedPull := strings.HasPrefix(e.Message, fmt.Sprintf("Failed to pull image %q", c.spec.Image))
		if isFailedPull && !e.Last.Before(stop.FinishedAt.Time) {
			c.State.Waiting = &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff", Message: e.Message}
			break
		}
	}
	return c
}

func (c container) judge(events []Event) Trouble {
	events = c.selectEvents(events)
	t := Trouble{
		Container: c.Name,
		Waiting:   c.waitingReason(),
		Restarts:  int(c.RestartCount),
		Fault:     waitingFaults[c.waitingReason()],
		rank:      rankBroken,
	}
	last := c.LastTerminationState.Terminated
	switch {
	case c.isDown() && c.State.Terminated != nil:
		c.addEnding(&t, c.State.Terminated, events)
	case c.State.Waiting != nil && last != nil && t.Fault == Fault{}:
		t.Reason = t.Waiting + ", last "
		t.Previous = true
		c.addEnding(&t, last, events)
	case c.State.Waiting != nil:
		c.addWaiting(&t, events)
	case c.State.Running == nil, c.Ready && c.role == roleSidecar:
		return Trouble{}
	case !c.Ready && last != nil && !c.hasRecovered(events):
		t.Reason = "restarted " + wording.Count(t.Restarts, "time") + ", last "
		t.Previous = true
		c.addEnding(&t, last, events)
	default:
		c.addRunning(&t, events)
	}
	if c.isDown() && t.Restarts >= MinRestarts {
		t.Fault = crashLoop
	}
	if t.Fault != (Fault{}) {
		t.rank = rankFaulty
	}
	t.Reason = c.role + " " + c.Name + ": " + t.Reason
	return t
}

// hasRecovered reports whether a running container has outlived its last crash for so long that the
// kubelet resets its back-off.
func (c container) hasRecovered(events []Event) bool {
	started := c.State.Running.StartedAt
	return len(events) > 0 && !started.IsZero() && events[0].Last.Sub(started.Time) > 10*time.Minute
}

func (c container) addWaiting(t *Trouble, events []Event) {
	t.Reason = joinTexts(t.Waiting, c.State.Waiting.Message)
	if !isCreating(t.Waiting) {
		return
	}
	t.rank = rankCreating
	for _, e := range events {
		switch {
		case e.Reason == "FailedMount" && missingSource.MatchString(e.Message):
			t.Reason = joinTexts(t.Waiting, e.Message)
			t.Fault = missingVolume
			return
		case isOtherWarning(e) && t.rank != rankWarned:
			t.Reason = joinTexts(t.Waiting, e.Message)
			t.rank = rankWarned
		}
	}
}

func isOtherWarning(e Event) bool {
	return e.IsWarning() && e.Reason != "FailedScheduling" && e.Reason != "Unhealthy" && e.Output() == ""
}

func (c container) addRunning(t *Trouble, events []Event) {
	t.Reason = "running, but not ready"
	t.rank = rankUnready
	switch {
	case c.role == roleInit:
		t.Reason = "still running"
		t.rank = rankInit
		return
	case c.Ready:
		t.Reason = "still running"
		t.rank = rankReady
		return
	case c.role == roleSidecar:
		t.rank = rankSidecar
	}
	i := slices.IndexFunc(events, func(e Event) bool { return e.Reason == "Unhealthy" })
	if i >= 0 {
		t.rank = rankWarned
		t.addEvent(events[i])
	}
}

func (t *Trouble) addEvent(e Event) {
	t.Output = e.Output()
	t.OutputIsLog = false
	t.Reason = joinTexts(t.Reason, strings.TrimRight(strings.TrimSuffix(e.Message, t.Output), ": "))
}

func (c container) addEnding(t *Trouble, end *corev1.ContainerStateTerminated, events []Event) {
	t.Reason += fmt.Sprintf("exit code %d", end.ExitCode)
	if !slices.Contains([]string{"", "Error", "Completed"}, end.Reason) {
		t.Reason += " (" + end.Reason + ")"
	}
	t.Ending = Exited
	t.Output = end.Message
	t.OutputIsLog = c.spec.TerminationMessagePolicy == corev1.TerminationMessageFallbackToLogsOnError
	switch end.Reason {
	case "OOMKilled":
		t.Ending = OutOfMemory
	case "StartError", "ContainerCannotRun":
		parts := strings.Split(end.Message, "unable to start container process: ") // each layer of the runtime adds a prefix
		t.Ending = NotStarted
		t.Output = strings.TrimSuffix(parts[len(parts)-1], ": unknown")
		t.OutputIsLog = false
	default:
		t.addKill(end, events)
	}
}

// addKill finds the probe for which the kubelet has stopped a container. The kubelet drops frequent
// events, so an older one counts too if the exit code is that of a stop.
func (t *Trouble) addKill(end *corev1.ContainerStateTerminated, events []Event) {
	const byKill, byTerm = 137, 143
	wasStopped := end.ExitCode == 0 || end.ExitCode == byKill || end.ExitCode == byTerm
	for _, probe := range []string{"liveness probe", "startup probe"} {
		find := func(reason string) int {
			return slices.IndexFunc(events, func(e Event) bool {
				return e.Reason == reason && strings.Contains(strings.ToLower(e.Message), probe)
			})
		}
		kill := find("Killing")
		failure := find("Unhealthy")
		// A startup probe also fails during a normal start.
		hasKillEvent := kill >= 0 && (wasStopped || events[kill].Last.After(end.StartedAt.Time))
		failedLiveness := failure >= 0 && wasStopped && probe == "liveness probe"
		if hasKillEvent || failedLiveness {
			t.Ending = KilledByProbe
			t.Reason = t.Reason + ", killed by its " + probe
			if failure >= 0 {
				t.addEvent(events[failure])
			}
			return
		}
	}
}
