package cause

import (
	"context"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// Root is the trouble of another object that a Pod waits for. It is zero if there is none. An object that
// can't be read is no root, and the Pod's own reason then stands.
type Root struct {
	// Text is empty if the Pod's own reason names that object.
	Text   string
	Remedy Remedy
}

// Remedy is the next step against a trouble.
type Remedy struct {
	Advice string
	// Command has the arguments for kubectl. It may be nil.
	Command []string
}

// Spell returns the step in one line.
func (c Remedy) Spell(with Commands) string {
	if c.Command == nil {
		return c.Advice
	}
	return c.Advice + ": " + with.Kubectl(c.Command...)
}

// SuggestLinkRemedy returns the step that mends a link to a named object. target is nil if it doesn't exist.
func SuggestLinkRemedy(l links.Link, target map[string]any) Remedy {
	name := l.Target.Kind + " " + l.Target.Name
	switch {
	case target == nil:
		return Remedy{Advice: "create " + name + ", or correct that name in the files"}
	case len(l.Keys) > 0:
		return Remedy{Advice: "add the key to " + name + ", or correct it in the files"}
	default:
		return Remedy{"use a port of " + name, SpellDescribe(&unstructured.Unstructured{Object: target})}
	}
}

// SpellDescribe returns the Command that describes an object.
func SpellDescribe(u *unstructured.Unstructured) []string {
	return newArguments("describe", u)
}

// findRoot looks behind the troubles of an object. all are its Pods.
func (f Finder) findRoot(
	ctx context.Context, live *unstructured.Unstructured, troubles []readiness.Trouble, all []readiness.Pod,
) Root {
	switch {
	case len(troubles) > 0:
		return f.findBehindPod(ctx, troubles[0], all)
	case live.GroupVersionKind().GroupKind() == kinds.PersistentVolumeClaim:
		return f.explainClaim(ctx, live)
	case !pods.HasPods(live):
		return Root{}
	}
	refusal := readiness.FindRefusalOfPods(live, func() []readiness.Event {
		events, _ := f.Pods.ListEvents(ctx, live) // listWarnings reports the error
		return events
	})
	if refusal == "" {
		return Root{}
	}
	return f.explainRefusal(ctx, live, refusal)
}

func (f Finder) findBehindPod(ctx context.Context, t readiness.Trouble, siblings []readiness.Pod) Root {
	pod := t.Pod.Unstructured
	switch {
	case pod.GetDeletionTimestamp() != nil:
		return f.explainTermination(ctx, pod)
	case t.IsUnscheduled():
		root := f.findPendingClaim(ctx, pod)
		if root.Text != "" {
			return root
		}
		return findBlockingSibling(pod, siblings)
	case strings.Contains(t.Waiting, "ImagePull"):
		root := f.findBrokenLink(ctx, pod, func(l links.Link) bool { return l.Use == links.AsPullSecret })
		if root.Text != "" { // the image may be public, and only mistyped
			return Root{Remedy: Remedy{Advice: "check the name and tag of the image. Its pull " + root.Text}}
		}
	case t.Fault.Text != "" && t.Ending == readiness.NotEnded:
		return Root{Remedy: f.findBrokenLink(ctx, pod, func(l links.Link) bool { return l.IsContent() }).Remedy}
	case t.Container == "" && !t.IsBroken():
		return f.findBrokenNode(ctx, pod)
	}
	return Root{}
}

// findBrokenLink returns the first of some required links of a workload that doesn't work.
func (f Finder) findBrokenLink(
	ctx context.Context, live *unstructured.Unstructured, accepts func(links.Link) bool,
) Root {
	for _, l := range links.Find(object.RefOf(live.Object), live.Object) {
		if l.IsOptional || !accepts(l) {
			continue
		}
		target, err := f.Pods.Get(ctx, l.Target)
		if err == nil && l.DescribeLack(target) != "" {
			return Root{l.DescribeLack(target), SuggestLinkRemedy(l, target)}
		}
	}
	return Root{}
}

// explainRefusal looks behind the server's refusal of a workload's Pods.
func (f Finder) explainRefusal(ctx context.Context, live *unstructured.Unstructured, refusal string) Root {
	const prefix = "its Pods can't be created: "
	root := f.findBrokenLink(ctx, live, func(l links.Link) bool {
		return (l.Use == links.AsAccount || l.Use == links.AsClass) && strings.Contains(refusal, l.Target.Name)
	})
	if root.Text != "" {
		return Root{prefix + root.Text, root.Remedy}
	}
	if _, reason, found := strings.Cut(refusal, " is forbidden: "); found { // before it is the random name of a Pod
		refusal = reason
	}
	if strings.Contains(refusal, "quota") {
		return Root{prefix + refusal, Remedy{"raise the quota, or fit the Pods into it", []string{"describe", "resourcequotas", "-n", live.GetNamespace()}}}
	}
	return Root{prefix + refusal, Remedy{Advice: "fix the Pod template, or the policy that refuses its Pods"}}
}

func (f Finder) explainTermination(ctx context.Context, pod *unstructured.Unstructured) Root {
	root := f.findBrokenNode(ctx, pod)
	if root.Text != "" {
		return root
	}
	seconds := ptr.Deref(pod.GetDeletionGracePeriodSeconds(), 0)
	if seconds > 0 { // the kubelet sets it to 0 when the containers have stopped
		end := pod.GetDeletionTimestamp().UTC().Format(time.RFC3339)
		return Root{Text: "Pod " + pod.GetName() + " is still terminating: its containers have until " + end + " to stop"}
	}
	if len(pod.GetFinalizers()) == 0 {
		return Root{}
	}
	return Root{
		"Pod " + pod.GetName() + " doesn't terminate: it is " + readiness.DeletionHolders(pod.Object),
		Remedy{
			"check the controller of that finalizer. If it no longer exists, remove the finalizer",
			newArguments("patch", pod, "-p", `{"metadata":{"finalizers":null}}`),
		},
	}
}

func (f Finder) findBrokenNode(ctx context.Context, pod *unstructured.Unstructured) Root {
	name := fields.TextAt(pod.Object, "spec", "nodeName")
	if name == "" {
		return Root{}
	}
	node, err := f.Pods.Get(ctx, object.Ref{Kind: "Node", Name: name})
	ready := readiness.FindCondition(node, "Ready")
	if err == nil && ready.Status != "" && ready.Status != "True" {
		return Root{"node " + name + " of Pod " + pod.GetName() + " isn't ready: " + ready.Text(), Remedy{"check the node", []string{"describe", "node/" + name}}}
	}
	return Root{}
}

// findBlockingSibling finds an old Pod of the same workload that has what the scheduler misses for a new one.
func findBlockingSibling(pod *unstructured.Unstructured, siblings []readiness.Pod) Root {
	old := slices.IndexFunc(siblings, func(p readiness.Pod) bool {
		return p.Age == readiness.Old && !kinds.HasEnded(p.Object) && fields.TextAt(p.Object, "spec", "nodeName") != ""
	})
	message := readiness.FindCondition(pod.Object, "PodScheduled").Message
	for _, held := range [][2]string{{"free ports", "its host port"}, {"ReadWriteOncePod", "its PVC"}, {"anti-affinity", "its node, because of an anti-affinity"}} {
		if old >= 0 && strings.Contains(message, held[0]) {
			return Root{
				"the new Pod can't be scheduled, and the old Pod " + siblings[old].GetName() + " may hold " + held[1],
				Remedy{Advice: "let old Pods stop first, with maxUnavailable: 1 or the strategy Recreate"},
			}
		}
	}
	return Root{}
}
