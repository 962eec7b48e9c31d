package apply

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"

// confirmation is the waiter's last look at everything that the run has set in motion. The run asks for it
// before the first deletion, and before its end.
type confirmation struct {
	isActive bool
	// held has the deletions that wait for the result.
	held []*node
	// failed is an object that has failed after it had passed.
	failed                  *node
	hasPreceded, hasExpired bool
}

func (r *run) startConfirmation() {
	if r.stopping.Load() || r.confirmation.hasExpired {
		return
	}
	r.confirmation.isActive = true
	r.waiter.Send(wait.Confirm{})
}

// deleteAfterConfirmation starts a deletion after the confirmation.
func (r *run) deleteAfterConfirmation(deletion *node) {
	c := &r.confirmation
	c.held = append(c.held, deletion)
	switch {
	case !c.hasPreceded:
		c.hasPreceded = true
		r.startConfirmation()
	case !c.isActive:
		r.endConfirmation()
	}
}

// endConfirmation starts or skips the deletions.
func (r *run) endConfirmation() {
	c := &r.confirmation
	c.isActive = false
	held := c.held
	c.held = nil
	for _, deletion := range held {
		switch {
		case deletion.phase != phaseBlocked:
		case c.failed != nil:
			r.setOutcome(deletion, OutcomeSkipped, explanation{reason: "it depends on " + c.failed.name() + ", which failed"})
		default:
			r.deleter.startLast(deletion)
		}
	}
}
