package readiness

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// Trouble is the reason why a Pod isn't ready.
type Trouble struct {
	// Reason is a sentence; empty for a Pod without trouble.
	Reason string
	// Container names the container whose log helps. Previous says that the log of its
	// last run is the one to read.
	Container string
	Previous  bool
	// Waiting is the kubelet's reason why that container waits, such as ImagePullBackOff.
	Waiting string
	// Exited is set if that container has ended. OOMKilled is set if it ran out of memory.
	Exited, OOMKilled bool
	rank              int
}

// Ranks of trouble. A higher one hides the lower ones.
const (
	rankTemporary = iota + 1 // part of a normal start
	rankStuck                // no node for the Pod
	rankBroken               // a container or the Pod has failed
)

// TroubleOf returns the reason why a Pod isn't ready: the container in the worst state, or else the
// missing node.
func TroubleOf(u *unstructured.Unstructured) Trouble {
	pod := &corev1.Pod{}
	if runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, pod) != nil {
		return Trouble{}
	}
	worst := Trouble{}
	for _, c := range append(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses...) {
		if t := containerTrouble(c); t.rank > worst.rank {
			worst = t
		}
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && worst.rank < rankStuck {
			worst = Trouble{Reason: Condition{Reason: c.Reason, Message: c.Message}.Text(), rank: rankStuck}
		}
	}
	if worst.rank == 0 && pod.Status.Phase == corev1.PodFailed {
		worst = Trouble{Reason: Condition{Reason: pod.Status.Reason, Message: pod.Status.Message}.Text(), rank: rankBroken}
	}
	return worst
}

func containerTrouble(c corev1.ContainerStatus) Trouble {
	name := "container " + c.Name + ": "
	switch {
	case c.State.Waiting != nil:
		return waitingTrouble(c, name)
	case c.State.Terminated != nil && c.State.Terminated.ExitCode != 0:
		return Trouble{Reason: name + exit(c.State.Terminated), Container: c.Name, rank: rankBroken}.withExit(c.State.Terminated)
	case c.State.Running != nil && c.RestartCount > 0 && !c.Ready && c.LastTerminationState.Terminated != nil:
		return Trouble{
			Reason:    fmt.Sprintf("%srestarted %d times, last %s", name, c.RestartCount, exit(c.LastTerminationState.Terminated)),
			Container: c.Name, Previous: true, rank: rankBroken,
		}.withExit(c.LastTerminationState.Terminated)
	default:
		return Trouble{}
	}
}

func waitingTrouble(c corev1.ContainerStatus, name string) Trouble {
	w := c.State.Waiting
	t := Trouble{Reason: name + Condition{Reason: w.Reason, Message: w.Message}.Text(), Container: c.Name, Waiting: w.Reason, rank: rankBroken}
	switch w.Reason {
	case "", "ContainerCreating", "PodInitializing":
		t.rank = rankTemporary
	}
	if last := c.LastTerminationState.Terminated; last != nil {
		t.Reason = name + w.Reason + ", last " + exit(last)
		t.Previous = true
		return t.withExit(last)
	}
	return t
}

func (t Trouble) withExit(s *corev1.ContainerStateTerminated) Trouble {
	t.Exited, t.OOMKilled = true, s.Reason == "OOMKilled"
	return t
}

func exit(s *corev1.ContainerStateTerminated) string {
	text := fmt.Sprintf("exit code %d", s.ExitCode)
	if s.Reason != "" && s.Reason != "Error" {
		text += " (" + s.Reason + ")"
	}
	return text
}

// WorstPod finds the Pod with the worst trouble. It ignores Pods that are being deleted, and
// returns nil if no Pod has trouble.
func WorstPod(pods []*unstructured.Unstructured) (*unstructured.Unstructured, Trouble) {
	var worst *unstructured.Unstructured
	var deepest Trouble
	for _, pod := range pods {
		if pod.GetDeletionTimestamp() != nil {
			continue
		}
		if t := TroubleOf(pod); t.rank > deepest.rank {
			worst, deepest = pod, t
		}
	}
	return worst, deepest
}

// Broken reports whether a container or the Pod has failed.
func (t Trouble) Broken() bool { return t.rank == rankBroken }

// Running describes a container that runs and isn't ready. If the Pod has to end, ready containers
// count too.
func Running(u *unstructured.Unstructured, hasToEnd bool) Trouble {
	pod := &corev1.Pod{}
	if runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, pod) != nil || pod.DeletionTimestamp != nil {
		return Trouble{}
	}
	out := Trouble{}
	for _, c := range pod.Status.ContainerStatuses {
		switch {
		case c.State.Running == nil:
		case !c.Ready:
			return Trouble{Reason: "container " + c.Name + ": running, but not ready", Container: c.Name, rank: rankTemporary}
		case hasToEnd && out.Reason == "":
			out = Trouble{Reason: "container " + c.Name + ": still running", Container: c.Name, rank: rankTemporary}
		}
	}
	return out
}
