package apply

import "time"

// adviceDelay is the wait after which the run says what else may keep an object from getting ready.
const adviceDelay = time.Minute

// scheduleAdvice sends the advice before the wait for an object reaches its limit.
func (r *run) scheduleAdvice(n *node, limit time.Duration) {
	if n.step == stepGone {
		return
	}
	r.schedule(min(adviceDelay, limit-limit/10), func() {
		if n.phase == phaseWaiting {
			r.adviseOnManifest(n.planned.Manifest)
			r.adviseOnTraffic(n)
		}
	})
}

func (r *run) adviseOnManifest(manifest string) {
	text := r.exec.WaitAdvice[manifest]
	if text != "" && !r.advised[manifest] {
		r.advised[manifest] = true
		r.send(Event{Type: EventWarning, Manifest: manifest, Reason: text})
	}
}
