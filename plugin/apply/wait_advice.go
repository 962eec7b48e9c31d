package apply

import "time"

// adviceDelay is the wait after which an object gets the Executor.WaitAdvice of its manifest.
const adviceDelay = time.Minute

// scheduleAdvice sends the advice before the wait for an object reaches its limit.
func (r *run) scheduleAdvice(n *node, limit time.Duration) {
	manifest := n.planned.Manifest
	text := r.exec.WaitAdvice[manifest]
	if text == "" || n.step == stepGone {
		return
	}
	r.schedule(min(adviceDelay, limit-limit/10), func() {
		if n.phase == phaseWaiting && !r.advised[manifest] {
			r.advised[manifest] = true
			r.send(Event{Type: EventWarning, Manifest: manifest, Reason: text})
		}
	})
}
