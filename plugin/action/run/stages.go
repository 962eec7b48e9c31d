package run

import (
	"fmt"
	"path/filepath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
)

// stages orders the selected manifests of the tazuna.yaml by their dependencies. hooked are
// those whose hooks run around the objects.
func orderStages(l *input.Loaded, hooked []releases.Hooked) []order.Stage {
	dependencies := l.File.Dependencies()
	var out []order.Stage
	for _, m := range l.SelectedManifests() {
		why := fmt.Sprintf("the order in %s", filepath.Base(m.File))
		if len(m.DependsOn) > 0 {
			why = fmt.Sprintf("its dependsOn, %s:%d", filepath.Base(m.File), m.Line)
		}
		before, after := releases.HooksAround(m.Name, hooked)
		out = append(out, order.Stage{
			Manifest: m.Name,
			After:    dependencies[m.Name],
			Why:      why,
			Before:   len(before) > 0,
			Behind:   len(after)+len(m.Tests) > 0,
		})
	}
	return out
}

// newSchedule orders the selected manifests of a tazuna.yaml, with the gates that they have.
func newSchedule(l *input.Loaded, gates map[string]apply.Gate) schedule {
	stages := orderStages(l, nil)
	for i := range stages {
		s := &stages[i]
		s.Before = gates[order.GateBefore(s.Manifest)] != nil
		s.Written = gates[order.GateWritten(s.Manifest)] != nil
		s.Behind = gates[order.GateBehind(s.Manifest)] != nil
		s.Deletion = gates[order.GateDeletion(s.Manifest)] != nil
	}
	return schedule{stages: stages, gates: gates}
}
