package difference

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// MaxChangeLead is the longest time between a change and a trouble that began with it.
	MaxChangeLead = 30 * time.Minute
	// maxStartTime is how long a first Pod may take to be created, or to start, if its workload doesn't tell.
	maxStartTime = time.Minute
)

// baseline is the state with which a workload is compared.
type baseline struct {
	// ready is the last revision in which the workload was ready. It is zero if none is known.
	ready revision
	// since is when the ready Pods got their template. They may not have read later settings.
	since time.Time
	// edits are the changes of the template outside of releases.
	edits []item
	// lastWrite is the last release of the template, or a later edit or restart.
	lastWrite time.Time
	// isEdited is set if that write is no release. isUndoable is set if a person has changed fields with it.
	isEdited, isUndoable bool
	// failsSinceWrite is set if the trouble began with the first Pods after that write.
	failsSinceWrite bool
}

func (s *search) findBaseline() baseline {
	released := s.Past.findChange(s.readTemplate)
	release := s.Past.at(released)
	edits := s.listEdits()
	b := s.judgeLastWrite(release, edits)
	b.failsSinceWrite = b.failsSinceWrite && !s.failsSinceAccessChange(release)
	hasFailed := !release.IsGood() || release.entries[s.ref].Awaited
	wasNeverReady := hasFailed && !s.rollout.IsComplete && s.hasNeverWorked()
	isUnproven := b.failsSinceWrite && !b.isEdited
	ready := s.findLastStarted(released)
	if wasNeverReady || isUnproven || release.Result == history.Running || s.Past.err != nil {
		ready = s.findLastReady(released)
	}
	b.ready = s.Past.at(ready)
	b.since = cmp.Or(release.Time, s.Now)
	if ready >= 0 {
		b.since = s.Past.at(Past{revisions: s.Past.revisions[:ready+1]}.findChange(s.readTemplate)).Time
	}
	b.edits = slice.Reject(edits, func(e item) bool {
		return e.Path == restartPath || e.Path == restartsPath || (!e.Time.IsZero() && e.Time.Before(b.since))
	})
	return b
}

// judgeLastWrite returns the facts about the last write of the template.
func (s *search) judgeLastWrite(release revision, edits []item) baseline {
	b := baseline{lastWrite: release.Time}
	edit := findNewest(edits, func(e item) bool {
		return e.Time.IsZero() || e.Time.After(release.Time) || (e.Time.Equal(release.Time) && release.IsGood())
	})
	if edit.Path != "" {
		b.isEdited = true
		b.isUndoable = edit.isByHand && edit.Path != restartPath
		b.lastWrite = edit.Time
	}
	if b.lastWrite.IsZero() && (s.rollout.IsUnfinished || s.rollout.IsComplete) { // a removal has no time, so the rollout decides
		b.lastWrite = s.onset.Created
	}
	b.failsSinceWrite = s.failsSince(b.lastWrite)
	return b
}

// readTemplate returns a value that changes with the template. Any release may concern the workload of an operator.
func (s *search) readTemplate(r revision) any {
	body := r.body(s.ref)
	switch {
	case body != nil:
		return kinds.Template(s.ref, body)
	case r.has(s.ref):
		return r.entries[s.ref].ContentHash
	}
	return int64(r.Number)
}

// findLastStarted returns the last revision in which a Pod is known to have started well. A later one has replaced no
// Pod, so it proves nothing about its settings.
func (s *search) findLastStarted(released int) int {
	started := s.findLastGoodStart()
	last := released
	for i, r := range s.Past.revisions {
		if i > last && r.IsGood() && r.Time.Before(started) {
			last = i
		}
	}
	return last
}

// findLastGoodStart returns the creation of the newest Pod that has worked.
func (s *search) findLastGoodStart() (started time.Time) {
	if !s.hasNeverWorked() {
		started = s.onset.Created
	}
	for _, pod := range s.siblings {
		if isHealthy(pod) {
			started = latest(started, pod.GetCreationTimestamp().Time)
		}
	}
	return latest(started, s.findLastSuccess())
}

// findLastSuccess is zero unless the workload is a CronJob.
func (s *search) findLastSuccess() time.Time {
	at, _ := time.Parse(time.RFC3339, fields.TextAt(s.workload.Object, "status", "lastSuccessfulTime"))
	return at
}

// findLastReady returns the last revision before another one in which the workload was ready, or -1. A release that
// didn't wait counts as good, so an old Pod that is still ready decides.
func (s *search) findLastReady(before int) int {
	witness := slices.IndexFunc(s.siblings, func(pod readiness.Pod) bool { return pod.Age == readiness.Old && isHealthy(pod) })
	best := -1
	fewest := 0
	for i, r := range s.Past.revisions[:max(before, 0)] {
		lacksWorkload := s.Past.current().has(s.ref) && !r.has(s.ref)
		if lacksWorkload || r.entries[s.ref].Awaited || (witness < 0 && !r.IsGood()) {
			continue
		}
		distance := 0
		if witness >= 0 {
			template, _ := normalize(kinds.Template(s.ref, r.body(s.ref)))
			distance = measureDistance(template, s.siblings[witness].Object)
		}
		if best < 0 || distance <= fewest {
			best = i
			fewest = distance
		}
	}
	return best
}

// measureDistance weighs a field that a Pod lacks above those that it has in addition, which may be defaults.
func measureDistance(template, pod map[string]any) (distance int) {
	const weight = 100
	for _, c := range compareTemplates(template, pod) {
		distance++
		if c.before != nil {
			distance += weight
		}
	}
	return distance
}

// failsSince reports whether the trouble began with the first Pods after the last write of the template.
func (s *search) failsSince(write time.Time) bool {
	rollout := s.rollout
	created := s.onset.Created
	switch {
	case rollout.IsUnfinished:
		return !s.isOfOldPod() && s.hasNeverWorked() && s.hasStartedRollout(write)
	case created.IsZero(), !s.hasNeverWorked(), write.Sub(created) > readiness.MaxClockSkew:
		return false
	case kinds.FindWorkload(s.ref.GroupKind()).Ends:
		return s.findLastSuccess().Before(write)
	case !rollout.Completed.IsZero():
		// Times have whole seconds. A Pod of the same second may be a successor, unless it was ready.
		isFirst := created.Before(rollout.Completed) || (created.Equal(rollout.Completed) && s.onset.WasReady)
		return isFirst && created.Sub(write) <= MaxChangeLead
	case rollout.IsComplete && !s.onset.WasReady, s.Past.hasGoodRunBetween(write, created):
		return false
	}
	return created.Sub(write) <= maxStartTime || s.Past.current().entries[s.ref].Awaited
}

// hasStartedRollout reports whether the unfinished rollout is that of a write. An edit and its undo start one too,
// and leave no difference.
func (s *search) hasStartedRollout(write time.Time) bool {
	isOlder := func(pod readiness.Pod) bool { return pod.GetCreationTimestamp().Time.Before(write) }
	return s.onset.Created.Sub(write) <= MaxChangeLead || s.Past.current().entries[s.ref].Awaited || slices.ContainsFunc(s.siblings, isOlder)
}

func (s *search) isOfOldPod() bool {
	return s.trouble.Pod.Age == readiness.Old && s.trouble.Pod.GetDeletionTimestamp() == nil
}

// hasNeverWorked reports whether the Pod was never ready, or has soon crashed after each of its starts.
func (s *search) hasNeverWorked() bool {
	o := s.onset
	if !o.WasReady {
		return true
	}
	firstStart := s.rollout.Completed
	if firstStart.Before(o.Created) {
		firstStart = o.Created.Add(maxStartTime)
	}
	crashesSinceStart := !o.FirstBadStart.IsZero() && o.FirstBadStart.Sub(firstStart) <= readiness.MaxClockSkew
	return o.IsFailing && crashesSinceStart && o.Began.Sub(o.Created) <= MaxChangeLead
}

// isHealthy is false for a Pod that is ready between two crashes.
func isHealthy(pod readiness.Pod) bool {
	return readiness.IsPodReady(pod.Object) && pod.CountRestarts() == 0
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
