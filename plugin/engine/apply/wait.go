package apply

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait/observe"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// waiter waits for the objects that the run hands over, and calls run.handleWaitReport. *observe.Observer implements it.
type waiter interface {
	Send(wait.Input)
	// Expect announces the write of an object.
	Expect(wait.ID, *plan.Object)
	// Describe returns the masked reason why an object waits or is unstable, or "".
	Describe(wait.ID) string
	// Inspect returns a function that reads the details about a waiting object, outside the loop.
	Inspect(wait.ID) func() []string
}

func (r *run) newObserver() waiter {
	policy := r.exec.Policy
	hasDeletions := slices.ContainsFunc(r.plan.Objects, func(o *plan.Object) bool { return o.IsRemovedFromFiles() && o.Op == plan.OpDelete })
	return observe.New(r.work, observe.Config{
		Config: wait.Config{
			Plan: r.plan,
			Policy: wait.Policy{
				NoWait:          policy.NoWait,
				AwaitsUnchanged: hasDeletions && !policy.IgnoreUnchanged, // deletions start when all objects are ready
				RequireAllReady: policy.RequireAllReady,
				Timeout:         cmp.Or(max(0, policy.WaitTimeout), policy.objectTimeout()),
				RunTimeout:      policy.Timeout,
				WaitRules:       policy.WaitRules,
				AwaitsOperators: policy.AwaitsOperators,
				Stuck:           policy.Stuck,
				Limits:          policy.Limits,
				CanRestore:      r.exec.Restore != nil && !r.exec.IsUndo,
				ShowsLogs:       policy.CollectLogs && r.exec.Logs != nil,
				OmitsLogTail:    policy.OmitsLogTail,
				FieldManager:    policy.FieldManager,
			},
			Started:       r.start,
			ReadActivity:  r.readActivity,
			Scrub:         r.texts.scrub,
			ScrubAll:      func(text string) string { return r.texts.logs().Scrub(text) },
			DescribeError: r.texts.describeError,
		},
		Client:        r.exec.Client,
		Clock:         r.clock,
		Loop:          r.loop,
		IsMissing:     r.isMissing,
		DeletePod:     r.deletePod,
		ReadLogs:      r.texts.logs,
		Owned:         r.owned.newSearch(),
		ManifestLabel: state.PartOfLabel,
		Manifests:     len(r.exec.Sessions),
		OwnerLabel:    policy.OwnerLabel,
		Report:        r.handleWaitReport,

		FindDifferences: r.exec.FindDifferences,
	})
}

// deletePod runs outside the loop.
func (r *run) deletePod(o *plan.Object, pod *unstructured.Unstructured) error {
	if session := r.exec.Sessions[o.Manifest]; session != nil {
		if err := session.Hold(r.requests); err != nil {
			return err
		}
	}
	unchanged := cluster.DeleteOptions{UID: pod.GetUID(), ResourceVersion: pod.GetResourceVersion()}
	_, err := r.exec.Client.Remove(r.requests, pods.Mapping(), pod.GetNamespace(), pod.GetName(), unchanged)
	return err
}

// handOver lets the waiter decide the outcome of an object. live is the server's answer to a write, or the live object
// if nothing was written. The wait is for the object with this uid, from this version on.
func (r *run) handOver(n *node, live *unstructured.Unstructured, uid types.UID, version string) {
	n.phase = phaseWaiting
	subject := n.newSubject(live, uid)
	subject.Version = version
	r.waiter.Send(wait.Begin{Subject: subject})
}

func (n *node) newSubject(live *unstructured.Unstructured, uid types.UID) wait.Subject {
	subject := wait.Subject{
		ID:          n.id,
		Planned:     n.planned,
		Live:        live,
		UID:         uid,
		IsWritten:   n.written,
		IsDeleted:   n.step == stepGone,
		IsOutside:   n.isOutside,
		NeededUntil: n.findNeededProgress(),
	}
	if n.hasNewSettings {
		subject.Reload = n.reload
	}
	return subject
}

// readActivity describes the nodes that aren't with the waiter.
func (r *run) readActivity() wait.Activity {
	activity := wait.Activity{HasFailed: len(r.failedGates) > 0}
	for _, n := range r.nodes {
		o := n.planned
		switch n.phase {
		case phaseSettled:
			activity.HasFailed = activity.HasFailed || n.outcome == OutcomeFailed
			if n.succeeded.After(activity.LastSuccess) {
				activity.LastSuccess = n.succeeded
			}
		case phaseQueued, phaseRunning, phasePausing:
			activity.IsBusy = activity.IsBusy || o == nil || o.Op.Writes() || o.Past.Awaited
			activity.IsWriting = activity.IsWriting || (o != nil && o.Op.Writes() && !o.IsRemovedFromFiles())
		}
	}
	return activity
}

// handleWaitReport turns a report into events, entries of the record and outcomes.
func (r *run) handleWaitReport(report wait.Report) {
	if report.Type == wait.Confirmed {
		r.endConfirmation()
		return
	}
	n := r.objects[report.ID]
	n.isStuck = report.IsStuck
	r.recorder.noteJobEnd(r.work, n, report)
	r.noteTrouble(n, report)
	switch report.Type {
	case wait.Began:
		r.recorder.recordAwaited(n, report.IsResumable)
	case wait.Reopened:
		r.reopen(n)
	case wait.Waiting, wait.Unstable:
		e := r.events.newEvent(n, EventWaiting, explanation{reason: report.Reason, details: report.Details})
		e.Ready = false
		e.Provisional = report.IsProvisional
		e.IsRoutine = report.Type == wait.Waiting && !report.HasFault
		r.events.send(e)
	case wait.Cleared:
		r.events.sendOutcome(n)
	case wait.Advanced:
		r.openEdgesIf(n, func(d dependant) bool { return d.isMetBy(report.Progress) })
	case wait.Slow:
		r.events.adviseOnHooks(n)
		r.events.adviseOnTraffic(n)
	case wait.Note, wait.Stuck:
		r.owned.hasReportedUnread = r.owned.hasReportedUnread || report.Err != nil
		e := r.events.newWarning(n, report.Reason)
		e.Stuck = report.Type == wait.Stuck
		r.events.send(e)
	case wait.Failing:
		n.phase = phaseExplaining
		n.unready = n.step != stepGone
	default:
		r.endWait(n, report)
	}
}

func (r *run) endWait(n *node, report wait.Report) {
	why := explanation{reason: report.Reason}
	switch report.Type {
	case wait.Deleted:
		r.deleter.handleDeleted(n)
		return
	case wait.Left:
		r.leaveWaiting(n, report.Reason)
		return
	case wait.Failed:
		r.failAfterWait(n, report)
		return
	case wait.Ready:
		n.isSuspended = report.IsSuspended
		r.noteReady(n, report.Reason)
	case wait.Released:
		r.recorder.recordAwaited(n, false)
	case wait.Unconfirmed:
		n.isUnconfirmed = true
		n.lacksAddress = report.LacksAddress
		r.recorder.recordAwaited(n, n.holdsTraffic()) // the next run mustn't move the traffic either
	}
	if n.written && !n.isReopened && !kinds.IsBuiltIn(n.planned.Ref.Group) {
		r.expectReloads(n) // its operator may only now have written the settings
	}
	if n.owner != nil && report.Live != nil {
		n.owner = report.Live
	}
	r.settle(n, n.successOutcome(), why)
}

// noteReady follows the readiness of an object. note may be empty.
func (r *run) noteReady(n *node, note string) {
	n.ready = true
	r.recorder.recordAwaited(n, false)
	if note != "" && !slices.Contains(n.notes, note) {
		n.notes = append(n.notes, note)
	}
	if kinds.IsDefinition(n.planned.Ref) && n.written {
		r.exec.Client.InvalidateDiscovery()
	}
}

func (r *run) failAfterWait(n *node, report wait.Report) {
	n.isUndone = report.IsOverwritten
	if n.isStuck && n.phase == phaseExplaining {
		r.failFast() // first, so that no dependant starts
	}
	if advice := n.listHookAdvice(); n.unready && len(report.Summary) > 0 {
		report.Details = slices.Concat(report.Details, advice)
		report.Summary = slices.Concat(report.Summary, advice)
	}
	r.settle(n, OutcomeFailed, explanation{
		reason:  report.Reason,
		details: report.Details,
		summary: report.Summary,
		hasLog:  report.HasLog,
		err:     report.Err,

		differences: report.Differences,
		restart:     report.Restart,
		brokenSince: report.BrokenSince,
	})
	if report.IsUnstarted {
		r.exchanger.startRestoration([]*node{n}, "its failed pull")
	}
}

// reopen withdraws the success of an object. Its dependants have already started.
func (r *run) reopen(n *node) {
	n.phase = phaseWaiting
	n.ready = false
	n.isUnconfirmed = false
	n.isReopened = true
	r.open++
	r.recorder.recordAwaited(n, true)
}

// inspector returns Event.Inspect for an object.
func (r *run) inspector(n *node) func() []string {
	return func() []string {
		prepared := make(chan func() []string, 1)
		r.loop.Post(func() { prepared <- r.waiter.Inspect(n.id) })
		select {
		case read := <-prepared:
			return read()
		case <-r.loop.done:
			return nil
		}
	}
}

// waitDeleted waits until the object is deleted.
func (r *run) waitDeleted(n *node, rep attemptReport) {
	n.written = true
	n.applied = r.clock.Now()
	n.uid = n.planned.UID
	r.handOver(n, rep.answer, n.uid, "")
}
