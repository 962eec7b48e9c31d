package run

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/filetest"
)

// fileTests returns the tests of the tazuna.yaml itself. They run after all manifests.
func (l *Loaded) fileTests() []config.Test {
	if l.File == nil {
		return nil
	}
	return l.File.Tazuna.Spec.Tests
}

// allTests returns the tests of the selected manifests in their order, followed by those of the
// file.
func (l *Loaded) allTests() []config.Test {
	var out []config.Test
	for _, m := range l.selectedManifests() {
		out = append(out, m.Tests...)
	}
	return slices.Concat(out, l.fileTests())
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

func (p *Planned) runTests(ctx context.Context, tests []config.Test) error {
	if p.Plan.OmittedChanges() > 0 && len(p.loaded.allTests()) > 0 {
		p.host.Note("tests don't run, because they may need the objects that aren't selected")
		return nil
	}
	compiled, err := compileTests(tests)
	if err != nil {
		return err
	}
	return p.runCompiled(ctx, compiled)
}

// runCompiled runs the tests in order until one fails.
func (p *Planned) runCompiled(ctx context.Context, tests []*filetest.Test) error {
	for _, t := range tests {
		if err := t.Run(ctx, p.client, p.host.Clock); err != nil {
			return err
		}
		p.host.Say("test passed: %s", t)
	}
	return nil
}
