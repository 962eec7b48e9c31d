package readiness

import (
	"cmp"
	"time"
)

// ContainerRun is the state of a container between two restarts.
type ContainerRun struct {
	Container string
	Restarts  int
	// IsDown is set from a crash until the next start.
	IsRunning, IsDown bool
	// Fault is set if the container can't be created.
	Fault Fault
	// Started is by the clock of the node. It is zero unless the container runs.
	Started time.Time
	// UntilReady is how long it had run when its Pod became ready. Both times are by the clock of the node.
	UntilReady time.Duration
	// HasExitedWell is set if its last end had the exit code 0.
	HasExitedWell bool
	// LastLength is how long the container ran before its last restart.
	LastLength time.Duration
}

// ListLives returns the containers that run or fail. It leaves out normal starts, and init containers that have finished.
func (p Pod) ListLives() (all []ContainerRun) {
	for _, c := range listContainers(readPod(p.Unstructured)) {
		life := ContainerRun{
			Container: c.Name,
			Restarts:  int(c.RestartCount),
			IsRunning: c.State.Running != nil,
			IsDown:    c.isDown(),
			Fault:     waitingFaults[c.waitingReason()],
		}
		if life.IsRunning {
			life.Started = c.State.Running.StartedAt.Time
		}
		if ready := FindCondition(p.Object, "Ready"); ready.Status == "True" && !life.Started.IsZero() && ready.Changed.After(life.Started) {
			life.UntilReady = ready.Changed.Sub(life.Started)
		}
		last := c.LastTerminationState.Terminated
		if end := cmp.Or(c.State.Terminated, last); end != nil {
			life.HasExitedWell = end.ExitCode == 0
		}
		if last != nil && last.StartedAt.Unix() > 0 { // a start error is dated to 1970
			life.LastLength = last.FinishedAt.Sub(last.StartedAt.Time)
		}
		if life.IsRunning || life.IsDown || life.Fault.Text != "" {
			all = append(all, life)
		}
	}
	return all
}
