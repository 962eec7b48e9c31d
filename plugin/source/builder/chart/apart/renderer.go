package apart

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// Limits are the limits for one rendering.
type Limits struct {
	// Memory is the memory limit of the rendering process, in bytes.
	Memory int64
	// Time is the time limit, including the time that the caller needs to answer
	// lookups.
	Time time.Duration
}

const (
	// DefaultMemory allows two renderings in a controller with 1 GiB, next to the
	// controller itself and a hook.
	DefaultMemory = 256 << 20
	// DefaultTime is far more than normal templates need.
	DefaultTime = 30 * time.Second
	// LeastMemory is what a process needs to render small charts.
	LeastMemory = 128 << 20

	// atOnce is the number of concurrent renderings.
	atOnce = 2
	// resultPart is the divisor that gives the size limit of a result message from the
	// memory limit. The caller needs many times that size for the decoded objects.
	resultPart = 32
	// idleTime is how long an idle child waits for its next order.
	idleTime = 10 * time.Second
)

// Renderer renders charts in child processes. It is safe for concurrent use.
type Renderer struct {
	Limits Limits
	// Args are the arguments that make this program call Serve.
	Args []string

	turns renderLimiter
	mu    sync.Mutex
	idle  []*child
}

// Render does the same as chart.Render, but in another process. It returns the same
// errors, and also *MemoryError, *TimeError and *ResultError. The rendering stops when
// the context ends.
func (r *Renderer) Render(ctx context.Context, c *chart.Chart, q chart.Request) (*chart.Result, error) {
	leave, err := r.turns.enter(ctx, q.Release.Namespace)
	if err != nil {
		return nil, err
	}
	defer leave()
	ctx, cancel := context.WithTimeoutCause(ctx, r.Limits.Time, &TimeError{r.Limits.Time})
	defer cancel()
	worker, err := r.acquireChild()
	if err != nil {
		return nil, err
	}
	result, err := worker.render(ctx, c, q)
	var known *failure
	if err == nil || errors.As(err, &known) {
		r.keepIdle(worker)
	}
	return result, err
}

// acquireChild returns an idle child or starts a new one.
func (r *Renderer) acquireChild() (*child, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.idle) > 0 {
		last := r.idle[len(r.idle)-1]
		r.idle = r.idle[:len(r.idle)-1]
		if last.expiry.Stop() {
			return last, nil
		}
	}
	return start(r.Args, r.Limits.Memory)
}

// keepIdle lets a child wait for the next order, for at most idleTime.
func (r *Renderer) keepIdle(c *child) {
	if c.last {
		c.close()
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	c.expiry = time.AfterFunc(idleTime, c.close)
	r.idle = append(r.idle, c)
}

// Close ends the idle children. A child that is still rendering ends with this program.
func (r *Renderer) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.idle {
		if c.expiry.Stop() {
			c.close()
		}
	}
	r.idle = nil
}
