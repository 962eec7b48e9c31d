package wait

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

const (
	// A restarted container must outlast its last life by a quarter and by lifeMargin, or run for maxLifeWatch.
	lifeMargin   = 5 * time.Second
	maxLifeWatch = time.Minute
	// maxClockSkew is how far the clock of a node may be behind this one.
	maxClockSkew = 30 * time.Second
	// firstBackOff is the kubelet's first delay of a restart. It doubles with each further one.
	firstBackOff = 10 * time.Second
)

// containers has all that a subject knows about its containers.
type containers map[containerKey]*history

// containerKey has no name for the troubles of a whole Pod, such as a missing volume.
type containerKey struct {
	pod  types.UID
	name string
}

// history is the past of one container, from the first wait to the last look.
type history struct {
	// fault is that of the last list of Pods. faultSince is the first list that had it.
	fault      readiness.Fault
	faultSince time.Time
	// spell is the time in which the container has had one fault, whatever its state.
	spell spell
	// isNamed is set if a warning has asked to delete the Pod.
	isNamed bool
	// loggedCrashes is the number of crashes at the last read of the log. hasLog is set after that read.
	loggedCrashes int
	hasLog        bool

	// attemptsAtRecovery is the count at the first list after recovery, the end of other work of the run.
	attemptsAtRecovery int
	recovery           time.Time

	// restartsAtRepair is the count at the first list after the run's writes. It is nil before.
	restartsAtRepair *int
	// hasFailedAfterRepair is set if the container has crashed again after its next start.
	hasFailedAfterRepair bool

	// last is the state at the last look of a confirmation. since is the first look that found that state, or zero.
	last  readiness.ContainerRun
	since time.Time
	// attempt is the last start during the looks. failedAttempt is the last such start that ended in a crash.
	attempt, failedAttempt time.Time
	// wasDown is set if the container didn't run at one of the looks.
	wasDown bool
	// isWatched is set if the looks are for its lack of a readiness probe.
	isWatched bool
}

func (all containers) find(pod readiness.Pod, name string) *history {
	return all.findByKey(containerKey{pod.GetUID(), name})
}

// findWhole returns the history of all Pods together.
func (all containers) findWhole() *history { return all.findByKey(containerKey{}) }

func (all containers) findByKey(key containerKey) *history {
	if all[key] == nil {
		all[key] = &history{}
	}
	return all[key]
}

func (all containers) findFor(t readiness.Trouble) *history { return all.find(t.Pod, t.Container) }

func (all containers) has(matches func(*history) bool) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(all)), matches)
}

func (all containers) hasFailedAfterRepair() bool {
	return all.has(func(h *history) bool { return h.hasFailedAfterRepair })
}

// noteFaults notes the troubles of one list of Pods. The time of a fault starts again if a list lacks it.
func (all containers) noteFaults(troubles []readiness.Trouble, now time.Time) {
	current := map[*history]readiness.Fault{}
	for _, t := range troubles {
		h := all.findFor(t)
		current[h] = t.Fault
		h.spell.note(t.NameFault(), now)
	}
	for _, h := range all {
		if h.fault != current[h] {
			h.fault = current[h]
			h.faultSince = now
		}
	}
}

func (h *history) hasLastingFault(now time.Time) bool {
	return h.fault.Text != "" && now.Sub(h.faultSince) >= h.fault.Grace
}

// noteAfterRepair reports whether the container has restarted since the first call.
func (h *history) noteAfterRepair(t readiness.Trouble) (hasRestarted bool) {
	if h.restartsAtRepair == nil {
		h.restartsAtRepair = new(t.Restarts)
	}
	hasRestarted = t.Restarts > *h.restartsAtRepair
	h.hasFailedAfterRepair = h.hasFailedAfterRepair || (hasRestarted && t.Fault.Text != "")
	return hasRestarted
}

// noteLife notes one look of a confirmation.
func (h *history) noteLife(life readiness.ContainerRun, now time.Time) {
	if h.since.IsZero() {
		h.last = life
		h.since = now
	}
	hasRestarted := life.Restarts > h.last.Restarts
	if hasRestarted {
		h.failedAttempt = h.attempt
		h.attempt = now
	}
	if hasRestarted || life.IsRunning != h.last.IsRunning {
		h.since = now
	}
	if life.IsDown {
		h.failedAttempt = h.attempt
	}
	h.wasDown = h.wasDown || hasRestarted || !life.IsRunning
	h.last = life
}

func (h *history) hasSettled(now time.Time) bool {
	life := h.last
	if !life.IsRunning || life.Restarts == 0 {
		return life.IsRunning
	}
	uptime := now.Sub(h.since)
	if !h.wasDown && !life.Started.IsZero() {
		uptime = max(uptime, now.Sub(life.Started)-maxClockSkew)
	}
	return uptime >= min(life.LastLength+life.LastLength/4+lifeMargin, maxLifeWatch)
}

// findStartLimit returns how long the next start of the container may take.
func (h *history) findStartLimit() time.Duration {
	if h.last.Fault.Text != "" {
		return h.last.Fault.Grace
	}
	const maxDoublings = 5
	return firstBackOff<<min(h.last.Restarts, maxDoublings) + maxStartWatch
}

// describe returns the instability of a container that hasn't settled.
func (h *history) describe(pod string, now time.Time) instability {
	life := h.last
	d := instability{failedAttempt: h.failedAttempt}
	if !life.IsRunning || !h.failedAttempt.IsZero() || life.Restarts >= readiness.MinRestarts {
		d.fault = plainReason("its new Pods " + cmp.Or(life.Fault.Text, "keep crashing"))
	}
	if life.IsRunning {
		d.reason = "container " + life.Container + " of Pod " + pod + " has restarted, and may crash again"
		return d
	}
	d.reason = "a container waits for its next start"
	if now.Sub(h.since) >= h.findStartLimit() {
		d.failedAttempt = now
	}
	return d
}
