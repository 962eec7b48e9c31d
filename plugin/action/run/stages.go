package run

import (
	"fmt"
	"path/filepath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// stage is the place of a manifest in a run, with the work at its gates.
type stage struct {
	order.Stage
	// hooks has the hooks by the name of their gate.
	hooks map[string][]releases.EventHooks
	// tests run after the hooks at order.GateBehind.
	tests []config.Test
	// waits is set if post hooks wait until their objects are ready. With mayStartEarly, those of an installation
	// also start if the Pods stay unready. isWaitDeclared is set if the manifest asks for the wait.
	waits, mayStartEarly, isWaitDeclared bool
}

// stageOptions chooses the work around the objects. The zero value has only the tests of the manifests.
type stageOptions struct {
	// hooked has the releases whose hooks run. results has all releases, because one without hooks may be needed.
	hooked  []releases.Hooked
	results []builder.Result
	// noWait lets post hooks start before their objects are ready. It can't cause a cycle, so a plan leaves it out.
	noWait     bool
	skipsTests bool
	// demandsReadiness is that of Options.
	demandsReadiness bool
}

// arrangeStages orders the selected manifests of a tazuna.yaml, and places their hooks and tests. check, the plan and
// the apply all call it, so they find the same cycles.
func arrangeStages(l *input.Loaded, o stageOptions) []stage {
	dependencies := l.File.Dependencies()
	var stages []stage
	for _, m := range l.SelectedManifests() {
		s := stage{hooks: map[string][]releases.EventHooks{}}
		s.waits = !o.noWait || m.Wait
		s.mayStartEarly = !o.demandsReadiness && !m.Wait
		s.isWaitDeclared = m.Wait
		s.Manifest = m.Name
		s.After = dependencies[m.Name]
		s.Why = explainOrder(m)
		if !o.skipsTests {
			s.tests = m.Tests
		}
		needs := newReleaseNeeds(m.Name, o.results)
		for _, r := range o.hooked {
			s.placeHooks(r, needs)
		}
		s.Before = len(s.hooks[order.GateBefore(m.Name)]) > 0
		// A failed step skips GateWritten, which fails the manifest.
		s.Written = len(s.hooks[order.GateWritten(m.Name)])+len(s.Steps) > 0
		s.Behind = len(s.hooks[order.GateBehind(m.Name)])+len(s.tests) > 0
		stages = append(stages, s)
	}
	return stages
}

func explainOrder(m config.Manifest) string {
	if len(m.DependsOn) > 0 {
		return fmt.Sprintf("its dependsOn, %s:%d", filepath.Base(m.File), m.Line)
	}
	return fmt.Sprintf("the order in %s", filepath.Base(m.File))
}

// toOrder returns the stages without their work.
func toOrder(stages []stage) []order.Stage {
	var all []order.Stage
	for _, s := range stages {
		all = append(all, s.Stage)
	}
	return all
}
