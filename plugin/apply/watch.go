package apply

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

// open starts the watch of a scope.
func (t *tracker) open(s *scope) {
	ctx, cancel := context.WithCancel(t.run.work)
	s.cancel = cancel
	go t.follow(ctx, s, s.mapping, s.key)
}

// follow posts the watch events of a scope to the loop until ctx ends.
func (t *tracker) follow(ctx context.Context, s *scope, m cluster.Mapping, key scopeKey) {
	options := cluster.ListOptions{Namespace: key.namespace, LabelSelector: key.selector}
	for change, err := range cluster.Rewatch(ctx, t.run.exec.Client, t.run.clock, m, options) {
		switch {
		case apierrors.IsForbidden(err), apierrors.IsMethodNotSupported(err):
			t.run.post(func() { t.deny(s) })
			return
		case apierrors.IsUnauthorized(err):
			t.run.post(func() { t.readAll(s) })
		case err != nil: // Rewatch retries
		case change.Type == cluster.Restarted:
			t.run.post(func() { t.reopened(s) })
		default:
			t.run.post(func() { t.see(s, change.Object, change.Type == cluster.Deleted) })
		}
	}
}
