package apply

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// watchCredentials ends all waits once the server refuses the credentials. An open watch keeps
// working, so only a lock renewal detects the refusal.
func (r *run) watchCredentials() {
	if len(r.exec.Sessions) == 0 {
		return
	}
	r.loop.Schedule(time.Second, r.watchCredentials)
	for _, session := range r.exec.Sessions {
		err := session.Alive()
		if apierrors.IsUnauthorized(err) {
			r.failWaiting(err)
			return
		}
	}
}

// failWaiting fails the objects that the run waits for, and cancels hooks and tests.
func (r *run) failWaiting(err error) {
	r.stopWrites(err)
	for _, n := range r.nodes {
		if n.planned != nil && n.phase == phaseWaiting {
			r.fail(n, r.texts.explainError(n, "", err))
		}
	}
}
