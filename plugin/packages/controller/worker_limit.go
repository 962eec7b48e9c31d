package controller

import (
	"context"
	"sync"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// workerLimit limits how many workers of a reconciler query the same repository, so that a slow
// repository doesn't block the others. A refused request is queued again when another
// worker leaves. The gate is a source of controller-runtime for one reconciler.
type workerLimit struct {
	// most is the maximum number of workers per repository.
	maxWorkers int

	mu      sync.Mutex
	inside  map[string]int
	waiting map[string][]reconcile.Request
	queue   workqueue.TypedRateLimitingInterface[reconcile.Request]
}

func newWorkerLimit(maxWorkers int) *workerLimit {
	return &workerLimit{maxWorkers: maxWorkers, inside: map[string]int{}, waiting: map[string][]reconcile.Request{}}
}

// Start sets the queue of the reconciler.
func (g *workerLimit) Start(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.queue = queue
	return nil
}

// tryAcquire reports whether a request may query the repository now. If so, the caller must call
// leave afterwards.
func (g *workerLimit) tryAcquire(repository string, request reconcile.Request) (leave func(), ok bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.inside[repository] >= g.maxWorkers {
		g.waiting[repository] = append(g.waiting[repository], request)
		return nil, false
	}
	g.inside[repository]++
	return func() { g.release(repository) }, true
}

func (g *workerLimit) release(repository string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.inside[repository]--
	if g.inside[repository] == 0 {
		delete(g.inside, repository)
	}
	all := g.waiting[repository]
	if len(all) == 0 || g.queue == nil {
		return
	}
	g.queue.Add(all[0])
	g.waiting[repository] = all[1:]
	if len(all) == 1 {
		delete(g.waiting, repository)
	}
}
