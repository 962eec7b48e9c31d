package cluster

import "context"

type retryObserverKey struct{}

// ObserveRetries returns a context whose requests pass each failed attempt to observe, before they try again.
func ObserveRetries(ctx context.Context, observe func(error)) context.Context {
	return context.WithValue(ctx, retryObserverKey{}, observe)
}

func notifyRetryObserver(ctx context.Context, err error) {
	if observe, ok := ctx.Value(retryObserverKey{}).(func(error)); ok {
		observe(err)
	}
}
