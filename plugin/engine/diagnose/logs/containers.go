package logs

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
)

type containerKey struct {
	pod  types.UID
	name string
}

// container is a container that has a log.
type container struct {
	pod      *corev1.Pod
	status   corev1.ContainerStatus
	options  cluster.LogOptions
	position position
	// opened is the state of the container when its log was last opened. It is nil if the log
	// must be opened again.
	opened *runState
	// isOpen is set while a stream exists, which close ends.
	isOpen bool
	close  func()
	// hasFailed is set if the last attempt has failed, and isRefused if the user lacks a right.
	hasFailed, isRefused bool
}

// runState changes whenever a log may have lines that an ended stream didn't have.
type runState struct {
	restarts  int32
	isRunning bool
}

func (c *container) state() runState {
	return runState{c.status.RestartCount, c.status.State.Running != nil}
}

// findContainers returns the selected containers that have a log, with their current status. New
// ones get these options.
func (r *Reader) findContainers(pods []*corev1.Pod, options cluster.LogOptions) []*container {
	var found []*container
	for _, pod := range pods {
		statuses := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses, pod.Status.EphemeralContainerStatuses)
		if len(statuses) == 0 {
			r.note("%s hasn't started: %s", podRef(pod), cmp.Or(pod.Status.Reason, string(pod.Status.Phase)))
		}
		for _, status := range statuses {
			hasRestarted := status.LastTerminationState.Terminated != nil
			switch {
			case r.Container != "" && status.Name != r.Container, options.Previous && !hasRestarted:
			case status.State.Waiting != nil && !hasRestarted:
				r.note("%s: container %s hasn't started: %s", podRef(pod), status.Name, status.State.Waiting.Reason)
			default:
				found = append(found, r.track(pod, status, options))
			}
		}
	}
	return found
}

func (r *Reader) track(pod *corev1.Pod, status corev1.ContainerStatus, options cluster.LogOptions) *container {
	key := containerKey{pod.UID, status.Name}
	c := r.containers[key]
	if c == nil {
		c = &container{options: options}
		r.containers[key] = c
	} else if c.status.RestartCount != status.RestartCount {
		c.options.Tail = -1
	}
	c.pod = pod
	c.status = status
	return c
}

// read returns the lines that haven't been printed.
func (c *container) read(ctx context.Context, from *podlog.Reader, follow bool) iter.Seq2[podlog.Line, error] {
	options := c.options
	options.Follow = follow
	last := c.position.rewind()
	if !last.IsZero() {
		options.Since = last
		options.Tail = -1
	}
	source := podlog.Source{Namespace: c.pod.Namespace, Pod: c.pod.Name, Container: c.status.Name}
	return from.Lines(ctx, source, options)
}

// fail reports why a log can't be read. A Pod that was deleted meanwhile isn't a failure.
func (r *Reader) fail(ctx context.Context, c *container, err error) {
	if apierrors.IsNotFound(err) {
		return
	}
	topic := c.pod.Namespace
	c.isRefused = apierrors.IsForbidden(err)
	if !c.isRefused {
		topic += "/" + c.pod.Name + "/" + c.status.Name
	}
	r.failed = true
	c.hasFailed = true
	r.warn(ctx, topic, fmt.Errorf("the log of container %s can't be read: %w", c.status.Name, err))
}

// position is the end of the printed lines. A server can only continue a log at a full second.
type position struct {
	last time.Time
	// count is the number of printed lines with the time last. repeated is the number of those
	// that the current stream has yet to repeat.
	count, repeated int
}

// rewind prepares for a new stream, and returns the time at which it must begin.
func (p *position) rewind() time.Time {
	p.repeated = p.count
	return p.last
}

// advance reports whether a line of this time is new.
func (p *position) advance(at time.Time) bool {
	switch {
	case at.IsZero():
	case at.After(p.last):
		*p = position{last: at, count: 1}
	case at.Before(p.last): // stdout and stderr may be slightly out of order
		return p.repeated == 0
	case p.repeated > 0:
		p.repeated--
		return false
	default:
		p.count++
	}
	return true
}
