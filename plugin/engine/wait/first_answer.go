package wait

import "time"

// An operator may be unable to answer a new object until another one is ready, as a Database needs its Cluster. The
// first wait ends after readiness.MaxSilence, so that hooks and later manifests start. The confirmation then holds
// the deletions and the end of the run.

// maxLateAnswer is how long a confirmation waits for a first answer after the run's last progress.
const maxLateAnswer = 30 * time.Second

// awaitsFirstAnswer reports whether a new object of a kind that is known to answer has no status yet.
func (s *subject) awaitsFirstAnswer() bool {
	return s.judge.mustAnswer && s.judge.unanswered != nil && s.isSetInMotion()
}

// giveUpFirstAnswer ends the watch of a subject as "not checked".
func (t *step) giveUpFirstAnswer(s *subject) {
	s.judge.mustAnswer = false
	s.judge.hasNewSpec = false
	t.reopen(s)
	t.endUnconfirmed(s)
}
