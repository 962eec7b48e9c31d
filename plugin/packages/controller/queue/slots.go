package queue

import (
	"context"
	"sync"
	"time"
)

const (
	// maxYoungTasks limits the running tasks of all queues that are younger than maxSlotTime.
	maxYoungTasks = 16
	maxSlotTime   = 3 * time.Second
)

// slots keeps a restart from running the hooks of all applications at once. Their processes share
// the memory of the container. A long task, such as a wait for Pods, gives its slot to the next one.
type slots chan struct{}

// take waits for a slot. The caller calls release when the task ends.
func (s slots) take(ctx context.Context) (release func(), err error) {
	select {
	case s <- struct{}{}:
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	free := sync.OnceFunc(func() { <-s })
	timer := time.AfterFunc(maxSlotTime, free) // real time, because it stands for the load of the machine
	return func() { timer.Stop(); free() }, nil
}
