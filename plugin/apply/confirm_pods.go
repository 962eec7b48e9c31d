package apply

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

const (
	// A restarted container must outlast its last life by a quarter and by lifeMargin, or run for maxLifeWatch.
	lifeMargin   = 5 * time.Second
	maxLifeWatch = time.Minute
	// endpointsDelay is the time until clients reach a Pod that has become ready.
	endpointsDelay = 2 * time.Second
	// maxClockSkew is how far the clock of a node may be behind this one.
	maxClockSkew = 30 * time.Second
	// maxStartWatch is how long the run watches the new Pods of a custom resource that are only slow.
	maxStartWatch = 30 * time.Second
	// firstBackOff is the kubelet's first delay of a restart. It doubles with each further one.
	firstBackOff = 10 * time.Second
)

// containerWatch follows a container that has crashed or can't start.
type containerWatch struct {
	last readiness.Life
	// since is the first look that found the container in its present state.
	since time.Time
	// attempt is the last start during the watch. failedAttempt is the last such start that ended in a crash.
	attempt, failedAttempt time.Time
	// wasDown is set if the container didn't run at some time during the watch.
	wasDown bool
}

func (w *containerWatch) update(life readiness.Life, now time.Time) {
	hasRestarted := life.Restarts > w.last.Restarts
	if hasRestarted {
		w.failedAttempt = w.attempt
		w.attempt = now
	}
	if hasRestarted || life.IsRunning != w.last.IsRunning {
		w.since = now
	}
	if life.IsDown {
		w.failedAttempt = w.attempt
	}
	w.wasDown = w.wasDown || hasRestarted || !life.IsRunning
	w.last = life
}

func (w *containerWatch) hasSettled(now time.Time) bool {
	life := w.last
	if !life.IsRunning || life.Restarts == 0 {
		return life.IsRunning
	}
	uptime := now.Sub(w.since)
	if !w.wasDown && !life.Started.IsZero() {
		uptime = max(uptime, now.Sub(life.Started)-maxClockSkew)
	}
	return uptime >= min(life.LastLength+life.LastLength/4+lifeMargin, maxLifeWatch)
}

// findStartLimit returns how long the next start of the container may take.
func (w *containerWatch) findStartLimit() time.Duration {
	if w.last.Fault.Text != "" {
		return w.last.Fault.Grace
	}
	const maxDoublings = 5
	return firstBackOff<<min(w.last.Restarts, maxDoublings) + maxStartWatch
}

// describe returns the doubt about a container that hasn't settled.
func (w *containerWatch) describe(pod string, now time.Time) doubt {
	life := w.last
	d := doubt{failedAttempt: w.failedAttempt}
	if !life.IsRunning || !w.failedAttempt.IsZero() || life.Restarts >= readiness.MinRestarts {
		d.fault = "its new Pods " + cmp.Or(life.Fault.Text, "keep crashing")
	}
	if life.IsRunning {
		d.reason = "container " + life.Container + " of Pod " + pod + " has restarted, and may crash again"
		return d
	}
	d.reason = "a container waits for its next start"
	if now.Sub(w.since) >= w.findStartLimit() {
		d.failedAttempt = now
	}
	return d
}

// watchPods returns the worst doubt about the new Pods of a subject.
func (c *confirmation) watchPods(s *subject, found look) (worst doubt) {
	current := slice.Filter(found.pods.all, isCurrentPod)
	for _, pod := range current {
		for _, life := range pod.ListLives() {
			d := c.watchContainer(s, pod, life)
			if d.isWorseThan(worst) {
				worst = d
				worst.cause = found.pods.reason
			}
		}
	}
	isStarting := func(pod readiness.Pod) bool { return !readiness.IsPodReady(pod.Object) }
	awaitsStarts := !kinds.IsWorkload(s.node.planned.Ref) && c.run.clock.Since(s.readyAt) < maxStartWatch
	if !worst.exists() && awaitsStarts && slices.ContainsFunc(current, isStarting) {
		return doubt{reason: "its new Pods are still starting"}
	}
	return worst
}

func isCurrentPod(pod readiness.Pod) bool {
	return pod.Age != readiness.Old && !kinds.HasEnded(pod.Object) && pod.GetDeletionTimestamp() == nil
}

func (d doubt) isWorseThan(other doubt) bool {
	switch {
	case !other.exists():
		return d.exists()
	case other.fault == "":
		return d.fault != ""
	default:
		return d.failedAttempt.After(other.failedAttempt)
	}
}

func (c *confirmation) watchContainer(s *subject, pod readiness.Pod, life readiness.Life) doubt {
	now := c.run.clock.Now()
	key := podContainer{pod.GetUID(), life.Container}
	w := s.containers[key]
	if w == nil {
		w = &containerWatch{last: life, since: now}
		s.containers[key] = w
	}
	w.update(life, now)
	if !w.hasSettled(now) {
		return w.describe(pod.GetName(), now)
	}
	if w.wasDown && w.since.After(c.lastRecovery) {
		c.lastRecovery = w.since
	}
	return doubt{}
}
