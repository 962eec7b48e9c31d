package cluster

import (
	"context"
	"net/http"
	"sync/atomic"

	"k8s.io/client-go/util/flowcontrol"
)

// flowSchemaHeader is sent by servers that use API Priority and Fairness.
const flowSchemaHeader = "X-Kubernetes-Pf-Flowschema-Uid"

// throttle applies kubectl's client-side limit (50 requests a second, bursts of 300) to
// servers without flow control. The first response that shows API Priority and Fairness
// turns it off permanently. The burst is larger than the number of requests until then.
type throttle struct {
	limiter flowcontrol.RateLimiter
	off     atomic.Bool
}

func newThrottle() *throttle {
	return &throttle{limiter: flowcontrol.NewTokenBucketRateLimiter(50, 300)}
}

// wait delays a request if the limit is reached.
func (t *throttle) wait(ctx context.Context) error {
	if t.off.Load() {
		return ctx.Err()
	}
	return t.limiter.Wait(ctx)
}

// observe turns the limit off if the server has flow control.
func (t *throttle) observe(h http.Header) {
	if h.Get(flowSchemaHeader) != "" {
		t.off.Store(true)
	}
}
