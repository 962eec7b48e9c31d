package cause

import (
	"context"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxReplacementTime is the longest time between the trouble of a Pod and the creation of its successor.
const maxReplacementTime = 5 * time.Minute

// addLoss names the last trouble of the Pods that have ended or were deleted. It leads the cause unless a present Pod
// has a reason of its own.
func (f Finder) addLoss(ctx context.Context, c *Cause, live *unstructured.Unstructured, all []readiness.Pod) {
	if kinds.PodSelector(live.Object) == nil || c.ReadErr != nil {
		return
	}
	losses, err := f.listLosses(ctx, live, all)
	if cluster.IsFailedRead(err) { // listWarnings reports a missing right
		c.addBeforeLog("not checked: the events of its earlier Pods: " + err.Error())
	}
	loss, found := pickLoss(losses, live, c.Trouble)
	isShown := c.Trouble.Ending == readiness.Evicted && loss.Pod == c.Trouble.Pod.Unstructured
	if !found || isShown {
		return
	}
	text := "earlier Pod " + loss.Name + ": " + describeLoss(loss)
	hasReason := c.Root.Text != "" || c.Root.Remedy.Advice != "" || c.Trouble.HasOwnReason()
	// A workload that keeps running has a moment without a Pod in each drain.
	mayLead := loss.IsForced || kinds.FindWorkload(live.GroupVersionKind().GroupKind()).Ends
	if mayLead && !hasReason {
		c.IsOfLostPod = !c.IsKnown()
		f.addRoot(c, Root{Text: text, Remedy: suggestLossRemedy(loss, live.GetNamespace())})
		return
	}
	c.Brief = append(slices.Clip(c.Brief), text)
	c.addBeforeLog(text)
}

func (c *Cause) addBeforeLog(text string) {
	c.Details = slices.Insert(c.Details, len(c.Details)-len(c.Log), text)
	c.Summary = slices.Insert(c.Summary, min(1, len(c.Summary)), text)
}

// listLosses leaves out the Pods of earlier templates. With an error, it returns the losses that need no event.
func (f Finder) listLosses(ctx context.Context, live *unstructured.Unstructured, all []readiness.Pod) ([]readiness.Loss, error) {
	var existing []*unstructured.Unstructured
	isOld := map[*unstructured.Unstructured]bool{}
	for _, pod := range all {
		existing = append(existing, pod.Unstructured)
		isOld[pod.Unstructured] = pod.Age == readiness.Old
	}
	losses, err := f.Pods.ListLosses(ctx, live.GetNamespace(), existing)
	return slice.Reject(losses, func(l readiness.Loss) bool { return isOld[l.Pod] }), err
}

// pickLoss returns the newest loss that may explain the present trouble. It prefers a Pod that the cluster has ended.
func pickLoss(losses []readiness.Loss, live *unstructured.Unstructured, present readiness.Trouble) (readiness.Loss, bool) {
	losses = slice.Filter(losses, func(l readiness.Loss) bool { return mayExplain(l, live, present) })
	if len(losses) == 0 {
		return readiness.Loss{}, false
	}
	forced := slices.IndexFunc(losses, func(l readiness.Loss) bool { return l.IsForced })
	return losses[max(forced, 0)], true
}

func mayExplain(l readiness.Loss, live *unstructured.Unstructured, present readiness.Trouble) bool {
	ref := object.RefOf(live.Object)
	ends := kinds.FindWorkload(ref.GroupKind()).Ends
	successor := present.Pod.Unstructured
	switch {
	case l.Pod == nil && (!kinds.IsPodName(ref, l.Name) || l.IsOfEarlierTemplate(live)):
		return false
	case l.Pod != nil && ends: // the Pods of a Job finish on their own
		return l.IsForced
	case l.Pod != nil && l.IsForced && present.HasOwnReason():
		return true
	case successor != nil && successor.GetCreationTimestamp().Sub(l.Last) > maxReplacementTime:
		return false
	case l.IsForced:
		return true
	}
	return !present.IsBroken() && (ends || !l.IsPartOfStart())
}

// ExplainLoss returns the cause for a ready object that has lost a Pod.
func (f Finder) ExplainLoss(ctx context.Context, live *unstructured.Unstructured, l readiness.Loss) Cause {
	c := Cause{subject: live, IsOfLostPod: true}
	if l.Pod != nil {
		c.Trouble.Pod.Unstructured = l.Pod
		unlockErr := f.Logs.Unlock(ctx, f.Pods, l.Pod)
		c.Details = f.listWarnings(ctx, l.Pod, l.Message, unlockErr == nil)
		f.scrub(c.Details)
	}
	f.addRoot(&c, Root{Text: describeLoss(l), Remedy: suggestLossRemedy(l, live.GetNamespace())})
	return c
}

// describeLoss returns an unmasked text without the output of the Pod's programs, since its Secrets may be unknown.
func describeLoss(l readiness.Loss) string { return hideOutput(l.Event).Text() }

func hideOutput(e readiness.Event) readiness.Event {
	if output := e.Output(); output != "" {
		e.Message = strings.TrimSuffix(e.Message, output) + mask.Hidden
	}
	return e
}

const evictionAdvice = "raise its request or limit for that resource, or relieve its node"

// suggestLossRemedy returns the next step after a loss.
func suggestLossRemedy(l readiness.Loss, namespace string) Remedy {
	command := []string{"get", "events", "--field-selector", "involvedObject.name=" + l.Name, "-n", namespace}
	if l.Pod != nil {
		command = SpellDescribe(l.Pod)
	}
	switch {
	case l.IsEviction():
		return Remedy{evictionAdvice, command}
	case l.IsPreemption():
		return Remedy{"give its Pods a higher priority, or add nodes", []string{"get", "priorityclasses"}}
	}
	return Remedy{"read the events of that Pod", command}
}
