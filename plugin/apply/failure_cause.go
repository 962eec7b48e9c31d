package apply

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// maxExplained limits how many failures the run investigates. If everything fails, there is usually
// one cause.
const maxExplained = 20

// failWithCause looks up conditions, events and logs about a failure, then fails the object with
// them.
func (r *run) failWithCause(n *node, why explanation) {
	n.phase = phaseExplaining
	n.failure = why
	n.unready = n.step != stepGone
	r.tracker.drop(n)
	r.explained++
	if r.explained > maxExplained || r.interrupted {
		r.fail(n, why)
		return
	}
	r.findCause(n, why.reason, func(c cause.Cause) {
		state := why.reason
		if c.Headline != "" { // it replaces the trouble that the wait has seen
			state = strings.TrimSuffix(strings.TrimSuffix(state, r.scrub(n.planned, n.podReason)), "; ")
			state = strings.TrimSuffix(state, r.scrub(n.planned, readiness.TroubleSuffix(n.latest)))
		}
		why.details = c.Details
		if c.IsKnown() {
			why.reason = state + "; " + c.Headline
			why.details = slices.DeleteFunc(c.Details, func(line string) bool { return line == c.Headline })
		}
		why.summary = c.Summarize(state)
		why.hasLog = c.Trouble.HasLog() && (c.HasLogLines || !r.showsLogs())
		r.fail(n, why)
	})
}

func (r *run) showsLogs() bool { return r.exec.Policy.CollectLogs && r.exec.Logs != nil }

func (r *run) newFinder(live *pods.Reader) cause.Finder {
	return cause.Finder{Pods: live, Logs: r.logs(), ShowsLogs: r.showsLogs()}
}

// findCause looks for the cause outside the loop, and then calls found in the loop.
func (r *run) findCause(n *node, reported string, found func(cause.Cause)) {
	live := n.latest
	lastCrash := n.lastCrash
	go func() {
		var c cause.Cause
		if live != nil {
			c = r.newFinder(pods.NewReader(r.exec.Client)).Find(r.work, live, reported)
		}
		if lastCrash != nil && c.Headline == "" { // its Pod was deleted
			kept := lastCrash()
			c.Headline = kept.Headline
			c.Details = slices.Concat(c.Details, kept.Details)
			c.Summary = slices.Concat(kept.Summary, c.Summary)
		}
		r.post(func() { found(c) })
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
