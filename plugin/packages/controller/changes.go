package controller

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Changes queues Applications for their reconciler when the Runtime reports a change. It is
// a source of controller-runtime and serves one Manager. The zero value is ready to use.
type Changes struct {
	mu    sync.Mutex
	queue workqueue.TypedRateLimitingInterface[reconcile.Request]
	pause time.Duration
}

// Changed reports that an instance has changed. It never blocks. Changes in quick
// succession are merged.
func (c *Changes) Changed(name string) {
	namespace, instance, ok := api.SplitInstanceName(name)
	if !ok {
		return // not the name of an Application
	}
	c.mu.Lock()
	queue := c.queue
	pause := c.pause
	c.mu.Unlock()
	if queue != nil {
		queue.AddAfter(reconcile.Request{NamespacedName: types.NamespacedName{
			Namespace: namespace,
			Name:      instance,
		}}, pause)
	}
}

// Start sets the queue to fill. Earlier changes aren't lost: the reconciler handles every
// Application when it starts.
func (c *Changes) Start(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.queue = queue
	return nil
}
