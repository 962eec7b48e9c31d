package apply

import "time"

// The times and limits of package wait. The tests of whole runs expect them.
const (
	podsAfter       = 3 * time.Second
	podsEvery       = 10 * time.Second
	minReadyTime    = 3 * time.Second
	lifeMargin      = 5 * time.Second
	staleGrace      = 10 * time.Second
	maxOperatorLead = 30 * time.Second
	maxRestartDelay = 6 * time.Minute
	maxExplained    = 20
)
