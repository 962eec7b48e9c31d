package apply

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cause"
)

// maxExplained limits how many failures the run investigates. If everything fails, there is usually
// one cause.
const maxExplained = 20

// failWithCause looks up conditions, events and logs about a failure, then fails the object with
// them.
func (r *run) failWithCause(n *node, why explanation) {
	n.phase, n.failure, n.unready = phaseExplaining, why, n.step != stepGone
	r.tracker.drop(n)
	if r.explained++; r.explained > maxExplained || r.interrupted {
		r.fail(n, why)
		return
	}
	r.findCause(n, why.reason, func(c cause.Cause) {
		why.details, why.hasLog = c.Details, c.HasLog()
		why.summary = append([]string{r.omitPodReason(n, why.reason, c)}, c.Summary...)
		r.fail(n, why)
	})
}

// omitPodReason removes the trouble of a Pod from the end of a reason, if the cause has it.
func (r *run) omitPodReason(n *node, reason string, c cause.Cause) string {
	if c.Pod == nil {
		return reason
	}
	reason = strings.TrimSuffix(reason, "; "+r.scrub(n.planned, n.podReason))
	return strings.TrimSuffix(reason, ": "+r.scrub(n.planned, c.Trouble.Reason))
}

// findCause looks for the cause outside the loop, and then calls found in the loop.
func (r *run) findCause(n *node, told string, found func(cause.Cause)) {
	finder, live := cause.Finder{Client: r.exec.Client, Masker: r.masker(), Pod: n.stuckPod}, n.latest
	if r.exec.Policy.CollectLogs {
		finder.Logs = r.exec.Logs
	}
	go func() {
		var c cause.Cause
		if live != nil {
			c = finder.Find(r.work, live, told)
		}
		r.post(func() {
			c.Mask(func(text string) string { return r.scrubAll(n.planned, text) })
			found(c)
		})
	}()
}

// inspector returns Event.Inspect for an object.
func (r *run) inspector(n *node) func() []string {
	return func() []string {
		answer := make(chan []string, 1)
		r.post(func() { r.findCause(n, "", func(c cause.Cause) { answer <- c.Details }) })
		select {
		case details := <-answer:
			return details
		case <-r.done:
			return nil
		}
	}
}
