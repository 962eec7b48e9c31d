package cause

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// These are the steps of an object with Pods. Other objects only have the last one.
const (
	stepCreated   = "Pod created"
	stepScheduled = "Pod scheduled"
	stepPulled    = "image pulled"
	stepRunning   = "containers running"
	stepReady     = "ready"
)

// Steps lists the steps from a live object to its readiness. live is nil if the object is missing.
func Steps(live *unstructured.Unstructured) []string {
	if live == nil || (!pods.HasPods(live) && !kinds.IsApplication(object.RefOf(live.Object))) {
		return []string{stepReady}
	}
	return []string{stepCreated, stepScheduled, stepPulled, stepRunning, stepReady}
}

// Advice describes the progress of an object and the user's next action.
type Advice struct {
	// Step is the first of Steps that isn't done. It is empty if no Pod shows that.
	Step   string
	Failed bool
	Next   string
	// OnlyShowsLog is set if Next repairs nothing.
	OnlyShowsLog bool
}

// Commands spells the commands of an advice.
type Commands struct {
	shell.Builder
	// ForObject returns a command of this program for an object of a record. It is nil without a record.
	ForObject func(verb, kind, namespace, name string, flags ...string) string
}

// Advise returns the advice for the object with this cause.
func (c Cause) Advise(with Commands) Advice {
	advice := c.adviseOnObject(with)
	if c.Trouble.Reason != "" {
		advice = c.adviseOnPod(with)
	}
	advice.Failed = advice.Failed || c.isFailure
	switch {
	case c.Trouble.NeedsDeletion:
		return Advice{Step: advice.Step, Failed: true, Next: with.spell("delete", c.Trouble.Pod.Unstructured)}
	case c.Root.Remedy.Advice != "":
		return Advice{Step: advice.Step, Failed: true, Next: c.Root.Remedy.Spell(with)}
	default:
		return advice
	}
}

func (c Cause) adviseOnObject(with Commands) Advice {
	live := c.subject
	switch {
	case live == nil:
		return Advice{}
	case c.Root.Text != "" && len(Steps(live)) > 1:
		return Advice{Step: stepCreated}
	case kinds.IsApplication(object.RefOf(live.Object)):
		return Advice{Next: with.Plugin("packages", "explain", live.GetNamespace()+"."+live.GetName())}
	case readiness.Of(live).Held:
		return Advice{Next: with.spell("rollout resume", live)}
	default:
		return Advice{Next: with.spell("describe", live)}
	}
}

// spellLogs returns the command for the log of the container in trouble. follows is set for one that still runs.
func (c Cause) spellLogs(with Commands, follows bool) string {
	app := c.subject
	if kinds.IsApplication(object.RefOf(app.Object)) { // it may have no record
		return with.Plugin("packages", "logs", app.GetNamespace()+"."+app.GetName(), "--workloads")
	}
	pod := c.Trouble.Pod.Unstructured
	flags := []string{"-c", c.Trouble.Container}
	if c.Trouble.Previous {
		flags = append(flags, "-p")
	}
	if follows {
		flags = append(flags, "--follow")
	}
	if with.ForObject == nil {
		return with.Plugin(newArguments("logs", pod, flags...)...)
	}
	return with.ForObject("logs", kinds.Pod.Kind, pod.GetNamespace(), pod.GetName(), flags...)
}

func (c Cause) adviseOnPod(with Commands) Advice {
	waitsFor := func(word string) bool { return strings.Contains(c.Trouble.Waiting, word) }
	logs := c.spellLogs(with, false)
	switch {
	case c.Trouble.Pod.GetDeletionTimestamp() != nil:
		return Advice{Step: stepCreated, Next: "wait, or check its finalizers and its node: " + with.spell("describe", c.Trouble.Pod.Unstructured)}
	case c.Trouble.IsUnscheduled():
		return Advice{Step: stepScheduled, Failed: true, Next: "compare its requests, node selector, tolerations and volumes with the nodes: " + with.Kubectl("describe", "nodes")}
	case waitsFor("ImageInspectError"):
		return Advice{Step: stepPulled, Failed: true, Next: "write the name of the image in full, with its registry"}
	case waitsFor("ImagePull"), waitsFor("ErrImage"), waitsFor("InvalidImageName"):
		return Advice{Step: stepPulled, Failed: true, Next: "check the name and tag of the image, and the Pod's imagePullSecrets"}
	case waitsFor("ContainerCreating"), waitsFor("PodInitializing"):
		if c.Trouble.Fault.Text != "" {
			return Advice{Step: stepRunning, Failed: true, Next: "create the Secret or ConfigMap, or fix the volume"}
		}
		return Advice{Step: stepPulled, Next: "wait, or check its volumes: " + with.spell("describe", c.Trouble.Pod.Unstructured)}
	case c.Trouble.Ending == readiness.OutOfMemory:
		return Advice{Step: stepRunning, Failed: true, Next: "raise the memory limit of container " + c.Trouble.Container}
	case c.Trouble.Ending == readiness.NotStarted:
		return Advice{Step: stepRunning, Failed: true, Next: "check the command and the image of container " + c.Trouble.Container}
	case c.Trouble.Ending == readiness.KilledByProbe:
		return Advice{Step: stepRunning, Failed: true, Next: "check the port, path and delay of the probe, then the log: " + logs}
	case c.Trouble.Ending == readiness.Exited && c.Trouble.HasLog():
		return Advice{Step: stepRunning, Failed: true, Next: logs, OnlyShowsLog: true}
	case c.Trouble.Ending == readiness.Evicted:
		return Advice{Step: stepRunning, Failed: true, Next: evictionAdvice + ": " + with.spell("describe", c.Trouble.Pod.Unstructured)}
	case c.Trouble.IsBroken(), c.Trouble.Container == "":
		return Advice{Step: stepRunning, Failed: true, Next: with.spell("describe", c.Trouble.Pod.Unstructured)}
	}
	return Advice{Step: stepReady, Next: c.spellLogs(with, true), OnlyShowsLog: true}
}

// newArguments returns the arguments of a command for an object. verb may have several words.
func newArguments(verb string, u *unstructured.Unstructured, flags ...string) []string {
	arguments := append(strings.Fields(verb), strings.ToLower(u.GroupVersionKind().GroupKind().String())+"/"+u.GetName())
	if u.GetNamespace() != "" {
		arguments = append(arguments, "-n", u.GetNamespace())
	}
	return append(arguments, flags...)
}

func (c Commands) spell(verb string, u *unstructured.Unstructured) string {
	return c.Kubectl(newArguments(verb, u)...)
}

// Since returns when the Pod, or else the object, was last ready or available. If it never was,
// that is its creation. The time is zero if no condition has that information.
func (c Cause) Since(live *unstructured.Unstructured) time.Time {
	mainConditions := []string{"Ready", "Available", "PodScheduled"}
	for _, condition := range readiness.Conditions(cmp.Or(c.Trouble.Pod.Unstructured, live).Object) {
		if !condition.Changed.IsZero() && condition.Status == "False" && slices.Contains(mainConditions, condition.Type) {
			return condition.Changed
		}
	}
	return time.Time{}
}

// FindBreak returns when the trouble of an object began. The time is zero if it is unknown, or if a Pod may still be
// starting. hasFailed says that the caller knows of a failure.
func (c Cause) FindBreak(live *unstructured.Unstructured, hasFailed bool, now time.Time) time.Time {
	onset := c.Trouble.FindOnset(now)
	switch {
	case !hasFailed && !onset.IsFailing:
		return time.Time{}
	case !onset.Began.IsZero():
		return onset.Began
	case live == nil:
		return time.Time{}
	}
	return c.Since(live)
}
