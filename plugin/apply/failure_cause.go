package apply

import (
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
	r.findDetails(n, why.reason, func(details []string) {
		why.details = details
		r.fail(n, why)
	})
}

// findDetails looks for the cause outside the loop, and then calls found in the loop.
func (r *run) findDetails(n *node, told string, found func(details []string)) {
	finder, live := cause.Finder{Client: r.exec.Client, Masker: r.masker()}, n.latest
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
			found(c.Details)
		})
	}()
}

// inspector returns Event.Inspect for an object.
func (r *run) inspector(n *node) func() []string {
	return func() []string {
		answer := make(chan []string, 1)
		r.post(func() { r.findDetails(n, "", func(details []string) { answer <- details }) })
		select {
		case details := <-answer:
			return details
		case <-r.done:
			return nil
		}
	}
}
