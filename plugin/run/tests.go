package run

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/filetest"
)

// fileTests returns the tests of the tazuna.yaml itself. They run after all manifests.
func fileTests(l *input.Loaded) []config.Test {
	return l.File.Tazuna.Spec.Tests
}

// allTests returns the tests of the selected manifests in their order, followed by those of the
// file.
func allTests(l *input.Loaded) []config.Test {
	var out []config.Test
	for _, m := range l.SelectedManifests() {
		out = append(out, m.Tests...)
	}
	return slices.Concat(out, fileTests(l))
}

func compileTests(tests []config.Test) ([]*filetest.Test, error) {
	var all []*filetest.Test
	var errs []error
	for _, t := range tests {
		compiled, err := filetest.Compile(t)
		errs = append(errs, err)
		all = append(all, compiled)
	}
	return all, errors.Join(errs...)
}

// skipsTests reports whether the user has left objects out, and adds a note then.
func (r *Run) skipsTests() bool {
	skips := r.planned.Plan.OmittedChanges() > 0 && len(allTests(r.planned.loaded)) > 0
	if skips {
		r.result.AddNote("tests don't run, because they may need the objects that aren't selected")
	}
	return skips
}

func (r *Run) runTests(ctx context.Context, tests []config.Test) error {
	if r.skipsTests() {
		return nil
	}
	compiled, err := compileTests(tests)
	if err != nil {
		return err
	}
	return r.runCompiled(ctx, compiled)
}

// runCompiled runs the tests in order until one fails.
func (r *Run) runCompiled(ctx context.Context, tests []*filetest.Test) error {
	for _, t := range tests {
		if err := t.Run(ctx, r.planned.client, r.loader.Clock); err != nil {
			return err
		}
		r.observer.TestPassed(t.String())
	}
	return nil
}

// addTestGates adds the tests of the file to the gates, and returns the names of their groups.
// Deletions wait for the tests, except for a test that waits for a deletion.
func (r *Run) addTestGates(gates map[string]apply.Gate) (names []string, err error) {
	p := r.planned
	if r.options.Plan.Destroys || r.skipsTests() {
		return nil, nil
	}
	byGate := map[string][]config.Test{}
	for _, t := range fileTests(p.loaded) {
		name := order.GateTests
		if slices.ContainsFunc(p.Plan.Objects, func(o *plan.Object) bool { return isAwaitedDeletion(t, o) }) {
			name = order.GateLastTests
		}
		byGate[name] = append(byGate[name], t)
	}
	for _, name := range []string{order.GateTests, order.GateLastTests} {
		tests, err := compileTests(byGate[name])
		if err != nil {
			return nil, err
		}
		if len(tests) > 0 {
			names = append(names, name)
			gates[name] = func(ctx context.Context, _ func(apply.Event)) error { return r.runCompiled(ctx, tests) }
		}
	}
	return names, nil
}

// isAwaitedDeletion reports whether a test checks that the object of a deletion is missing.
func isAwaitedDeletion(t config.Test, o *plan.Object) bool {
	return o.Op == plan.OpDelete &&
		t.Type == config.ExistNonExist &&
		!t.ShouldExist &&
		t.Kind == o.Ref.Kind &&
		t.Name == o.Ref.Name
}
