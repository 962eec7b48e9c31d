package cause

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

const (
	// timeout limits the search for one cause.
	timeout   = 10 * time.Second
	maxEvents = 3
	// maxConditions is more than any built-in kind has.
	maxConditions = 6
	logLines      = 10
)

// Reader is the part of *cluster.Client that reads objects.
type Reader interface {
	Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error)
	List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error)
}

// Finder looks for causes.
type Finder struct {
	Client Reader
	// Logs is cluster.Client.Logs. If it is nil, no log is read.
	Logs   func(ctx context.Context, namespace, pod, container string, previous bool, lines int64) ([]string, error)
	Masker mask.Masker
	// Pod is the name of the Pod that Find prefers if several are equally bad.
	Pod string
}

// Cause explains why an object isn't ready.
type Cause struct {
	// Brief has the trouble of the Pod and its last log line, or else the most useful detail.
	Brief []string
	// Details are the conditions and events of the object, then the events and the log of its Pod.
	Details []string
	// Summary is for people. It starts with the most telling line, and repeats nothing.
	Summary []string
	// Pod is the worst Pod, or nil. Trouble isn't masked.
	Pod     *unstructured.Unstructured
	Trouble readiness.Trouble
	// PodsRefused is set if the server refuses to create the Pods of a workload.
	PodsRefused bool
	// isStuck is set if only the deletion of Pod can help.
	isStuck bool
}

// failedCreate is the reason with which controllers report a refused Pod.
const failedCreate = "FailedCreate"

// Find looks for the cause. reported is the reason that the user has already seen.
func (f Finder) Find(ctx context.Context, live *unstructured.Unstructured, reported string) Cause {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	events, newest := f.events(ctx, live)
	conditions := findUnreported(live.Object, reported)
	var c Cause
	for _, condition := range conditions {
		c.Details = append(c.Details, fmt.Sprintf("condition %s=%s: %s", condition.Type, condition.Status, condition.Text()))
	}
	c.Details = append(c.Details, events...)
	failure := slices.IndexFunc(conditions, func(c readiness.Condition) bool { return c.Type == "ReplicaFailure" && c.Status == "True" })
	var err error
	switch c.Pod, c.Trouble, err = f.worstPod(ctx, live); {
	case err != nil:
		c.Brief = []string{"its Pods can't be read: " + err.Error()}
		c.Details = append(c.Details, c.Brief...)
	case c.Pod != nil:
		f.addPod(ctx, &c, c.Pod != live, events, newest)
		c.addStuckPod(live)
	case failure >= 0:
		c.Brief, c.PodsRefused = []string{c.Details[failure]}, conditions[failure].Reason == failedCreate
	case len(events) > 0:
		c.Brief, c.PodsRefused = events[:1], newest.Reason == failedCreate
	}
	if c.Pod == nil {
		c.Summary = slices.Concat(c.Brief, slices.DeleteFunc(slices.Clone(c.Details), func(line string) bool { return slices.Contains(c.Brief, line) }))
	}
	return c
}

// addPod adds the events and the log of the Pod. other says that the object isn't the Pod itself.
// events and newest are about the object.
func (f Finder) addPod(ctx context.Context, c *Cause, other bool, events []string, newest readiness.Event) {
	if other {
		events, newest = f.events(ctx, c.Pod)
		c.Brief = []string{fmt.Sprintf("Pod %s: %s", c.Pod.GetName(), c.Trouble.Reason)}
		c.Details = slices.Concat(c.Details, c.Brief, events)
		if newest.Type == "Warning" && !c.Trouble.Broken() && c.Trouble.Container != "" { // a probe or a volume only leaves an event
			c.Brief = append(c.Brief, events[0])
		}
	}
	secrets, unread := f.secretsOf(ctx, c.Pod)
	log := f.log(ctx, c.Pod, c.Trouble)
	if len(log) > 0 && unread != "" {
		log = []string{"the log isn't shown: it may quote Secret " + unread + ", which can't be read for masking"}
	}
	c.Brief, c.Details = append(c.Brief, log[max(0, len(log)-1):]...), append(c.Details, log...)
	if newest.Type != "Warning" {
		events = nil
	}
	c.Summary = c.summarizePod(events, log)
	c.Mask(f.Masker.Scrubber(secrets...))
}

// Mask passes all texts through a function that hides secrets.
func (c *Cause) Mask(scrub func(string) string) {
	for _, lines := range [][]string{c.Brief, c.Details, c.Summary} {
		for i := range lines {
			lines[i] = scrub(lines[i])
		}
	}
}

// findUnreported returns the conditions that the user hasn't seen in a message yet.
func findUnreported(body map[string]any, reported string) []readiness.Condition {
	var out []readiness.Condition
	for _, c := range readiness.Conditions(body) {
		text := c.Text()
		if text == "" || strings.Contains(reported, text) || c.Message != "" && strings.Contains(reported, c.Message) {
			continue
		}
		if len(out) < maxConditions {
			out = append(out, c)
		}
	}
	return out
}

// events lists the last warnings about an object. Without warnings, it lists the last other events.
// newest is the event of the first line.
func (f Finder) events(ctx context.Context, about *unstructured.Unstructured) (lines []string, newest readiness.Event) {
	namespace := about.GetNamespace()
	if namespace == "" {
		namespace = "default" // where events about cluster-scoped objects are kept
	}
	found, err := f.Client.List(ctx, coreMapping("Event"), cluster.ListOptions{
		Namespace: namespace, FieldSelector: "involvedObject.uid=" + string(about.GetUID()),
	})
	if err != nil {
		return []string{"events can't be read: " + err.Error()}, newest
	}
	slices.SortStableFunc(found, func(a, b *unstructured.Unstructured) int {
		return readiness.EventOf(b.Object).Last.Compare(readiness.EventOf(a.Object).Last)
	})
	for _, kind := range []string{"Warning", "Normal"} {
		for _, event := range found {
			e := readiness.EventOf(event.Object)
			if text := "event " + e.Text(); e.Type == kind && len(lines) < maxEvents && !slices.Contains(lines, text) {
				if len(lines) == 0 {
					newest = e
				}
				lines = append(lines, text)
			}
		}
		if len(lines) > 0 {
			break
		}
	}
	return lines, newest
}

// log reads the last lines of the container in trouble.
func (f Finder) log(ctx context.Context, pod *unstructured.Unstructured, t readiness.Trouble) []string {
	if f.Logs == nil || t.Container == "" {
		return nil
	}
	read, err := f.Logs(ctx, pod.GetNamespace(), pod.GetName(), t.Container, t.Previous, logLines)
	if err != nil && t.Previous {
		// The runtime may have deleted the log of the previous run.
		read, err = f.Logs(ctx, pod.GetNamespace(), pod.GetName(), t.Container, false, logLines)
	}
	if apierrors.IsForbidden(err) {
		return []string{"the log can't be read: " + err.Error()}
	}
	if err != nil { // a container that never started has no log
		return nil
	}
	lines := make([]string, 0, len(read))
	for _, line := range read[max(0, len(read)-logLines):] {
		lines = append(lines, logPrefix(pod.GetName(), t.Container)+line)
	}
	return lines
}

func logPrefix(pod, container string) string { return "log " + pod + "/" + container + ": " }

func coreMapping(kind string) cluster.Mapping {
	v1 := schema.GroupVersion{Version: "v1"}
	return cluster.Mapping{GVR: v1.WithResource(strings.ToLower(kind) + "s"), GVK: v1.WithKind(kind), Namespaced: true}
}
