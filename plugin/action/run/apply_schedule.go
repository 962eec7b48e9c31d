package run

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// writeFiles writes the objects of files, with the hooks of their charts and their tests in between.
func writeFiles(ctx context.Context, w *writer, tx *transaction, p *ReleasePlan, inquiries <-chan func(work string)) error {
	tests := newTester(w, p.compared)
	g := applyGates{
		hooks: chartHooks{writer: w, tx: tx, results: p.files.results},
		tests: tests,
		options: stageOptions{
			hooked:     p.files.releases().ToHook(p.Plan),
			results:    p.files.results,
			noWait:     w.options.Apply.NoWait,
			skipsTests: tests.skips,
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
	for _, s := range stages {
		if err := g.addStage(gates, s); err != nil {
			return schedule{}, err
		}
	}
	testGates, err := g.tests.addGates(gates)
	if err != nil {
		return schedule{}, err
	}
	return schedule{
		stages:     toOrder(stages),
		gates:      gates,
		testGates:  testGates,
		waitAdvice: g.adviseOnWaits(l.SelectedManifests()),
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

// adviseOnWaits returns the advice for each installation whose Pods may wait for its post-install hooks.
func (g applyGates) adviseOnWaits(manifests []config.Manifest) map[string]string {
	advice := map[string]string{}
	for _, m := range manifests {
		_, after := releases.HooksAround(m.Name, g.options.hooked)
		i := slices.IndexFunc(after, func(h releases.EventHooks) bool { return h.Event == helm.PostInstall })
		if i < 0 || !g.options.waitsFor(m) {
			continue
		}
		advice[m.Name] = fmt.Sprintf("the post-install hooks of release %s wait until its objects are ready. "+
			"If its Pods need these hooks, use --wait=false", after[i].Release)
		if m.Wait {
			advice[m.Name] += ", and remove wait from the manifest"
		}
	}
	return advice
}
