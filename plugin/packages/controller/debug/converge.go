package debug

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Convergence returns the packages that the controller still works on.
func (c Client) Convergence(ctx context.Context) (*report.Convergence, error) {
	return ask[report.Convergence](ctx, c, "converge", "")
}

// Global returns the values that all packages share.
func (c Client) Global(ctx context.Context) (*report.Global, error) {
	return ask[report.Global](ctx, c, "packages/global/dump", "")
}

func (s server) converge(_ context.Context, q question) (any, error) {
	out := map[string]report.Unconverged{}
	nodes := s.Scheduler().Nodes
	queues := s.Queues("").Queues
	for _, name := range s.Names() {
		one := report.Unconverged{Order: schedule.ApplicationOrder}
		node := nodes[name]
		switch {
		case len(queues[name].Tasks) > 0:
			one.Error = maskFor(s, name, q.show).maskText(queues[name].Tasks[0].Error)
		case node.Decision.Kind == schedule.Forbid:
			one.WaitsFor = node.Decision.Message
		default:
			continue
		}
		out[name] = one
	}
	return report.Convergence{Converged: len(out) == 0, Packages: out}, nil
}

func (s server) serveGlobal(ctx context.Context, q question) (any, error) {
	values, err := s.Platform(ctx)
	if !q.show {
		values = mask.ByName(values) // the platform's values have no schema
	}
	return report.Global{Values: values}, err
}
