package run

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
)

// writeFiles writes the objects of files, with the hooks of their charts and their tests in between.
func writeFiles(ctx context.Context, w *writer, tx *transaction, p *ReleasePlan, inquiries <-chan func(work string)) error {
	tests := newTester(w, p.compared)
	g := applyGates{
		hooks: chartHooks{writer: w, tx: tx, results: p.files.results},
		tests: tests,
		options: stageOptions{
			hooked:           p.files.releases().ToHook(p.Plan),
			results:          p.files.results,
			noWait:           w.options.Apply.NoWait,
			demandsReadiness: w.options.DemandsReadiness,
			skipsTests:       tests.skips,
		},
	}
	s, err := g.newSchedule(p.compared.conn.loaded)
	if err != nil {
		tx.markEnd(apply.Result{})
		return err
	}
	s.inquiries = inquiries
	return w.writeObjects(ctx, tx, s)
}

// applyGates turns the hooks and the tests of an apply into gates.
type applyGates struct {
	hooks   chartHooks
	tests   tester
	options stageOptions
}

func (g applyGates) newSchedule(l *input.Loaded) (schedule, error) {
	stages := arrangeStages(l, g.options)
	gates := map[string]apply.Gate{}
	postHooks := map[string]apply.PostHooks{}
	for _, s := range stages {
		s.addPostHooks(postHooks)
		if err := g.addStage(gates, s); err != nil {
			return schedule{}, err
		}
	}
	testGates, err := g.tests.addGates(gates)
	if err != nil {
		return schedule{}, err
	}
	return schedule{
		stages:    toOrder(stages),
		gates:     gates,
		testGates: testGates,
		postHooks: postHooks,
	}, nil
}

// addStage adds the work around the objects of one manifest.
func (g applyGates) addStage(gates map[string]apply.Gate, s stage) error {
	tests, err := compileTests(s.tests)
	if err != nil {
		return err
	}
	addHooks := func(gate string) { gates[gate] = g.hooks.newGate(s.Manifest, s.hooks[gate]) }
	if s.Before {
		addHooks(order.GateBefore(s.Manifest))
	}
	for _, step := range s.Steps {
		addHooks(step.Gate)
	}
	if s.Written {
		addHooks(order.GateWritten(s.Manifest))
	}
	if s.Behind {
		gate := order.GateBehind(s.Manifest)
		gates[gate] = func(ctx context.Context, report func(apply.Event)) error {
			if err := g.hooks.run(ctx, s.Manifest, s.hooks[gate], report); err != nil {
				return err
			}
			return g.tests.run(ctx, tests) // last, since tests are about the final state
		}
	}
	return nil
}
