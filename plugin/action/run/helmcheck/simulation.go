package helmcheck

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Hooks has the facts that decide what Helm's hooks meet in the cluster.
type Hooks struct {
	Runs []plan.HookRun
	// Live has the existing objects with the names of hooks.
	Live map[object.Ref]map[string]any
	// Deployed are the ordinary objects of the revision that Helm starts from, and Desired those of the chart.
	Deployed, Desired sets.Set[object.Ref]
}

// Simulation is what happens to the objects with the names of hooks, if Helm doesn't fail.
type Simulation struct {
	Obstacles []Obstacle
	// Destroyed are the live objects that a delete policy deletes. They may be recreated.
	Destroyed sets.Set[object.Ref]
	// Lost are the objects that don't exist at the end.
	Lost sets.Set[object.Ref]
	// KeepMarks is that of planner.HelmUpgrade.
	KeepMarks map[object.Ref]bool
}

// Obstacle is a hook whose object already exists when Helm wants to create it.
type Obstacle struct {
	plan.HookRun
	// Live is nil if the same run has created the object.
	Live map[string]any
}

// NeedsLive reports whether the live object of a hook can matter. Most Jobs simply replace their last run.
func NeedsLive(h plan.HookRun) bool { return !h.IsRunnable() || !h.Deletes(helm.BeforeCreation) }

// Simulate follows Helm through its early hooks, its objects and its late hooks.
func (h Hooks) Simulate() Simulation {
	p := simulator{
		Hooks:      h,
		simulation: Simulation{Destroyed: sets.New[object.Ref](), Lost: sets.New[object.Ref](), KeepMarks: map[object.Ref]bool{}},
		originals:  sets.KeySet(h.Live),
		existing:   sets.KeySet(h.Live),
	}
	early := slice.Filter(h.Runs, plan.HookRun.IsEarly)
	p.runHooks(early)
	for _, run := range early {
		staysMarked := p.originals.Has(run.Ref) && helm.HasKeepMark(h.Live[run.Ref])
		p.simulation.KeepMarks[run.Ref] = staysMarked || helm.HasKeepMark(run.Object.Body)
	}
	p.writeObjects()
	p.runHooks(slice.Reject(h.Runs, plan.HookRun.IsEarly))
	for _, run := range h.Runs {
		if !p.existing.Has(run.Ref) {
			p.simulation.Lost.Insert(run.Ref)
		}
	}
	return p.simulation
}

// simulator has the state of the cluster during Simulate.
type simulator struct {
	Hooks
	simulation Simulation
	// originals are the existing objects that were there before the run.
	existing, originals sets.Set[object.Ref]
}

// runHooks runs the hooks of one event. Helm only deletes the successful ones after the last of them.
func (p *simulator) runHooks(runs []plan.HookRun) {
	for _, run := range runs {
		if run.Deletes(helm.BeforeCreation) {
			p.deleteByPolicy(run.Ref)
		}
		switch {
		case p.originals.Has(run.Ref):
			p.simulation.Obstacles = append(p.simulation.Obstacles, Obstacle{HookRun: run, Live: p.Live[run.Ref]})
		case p.existing.Has(run.Ref):
			p.simulation.Obstacles = append(p.simulation.Obstacles, Obstacle{HookRun: run})
		}
		p.existing.Insert(run.Ref)
	}
	for _, run := range runs {
		if run.Deletes(helm.OnSuccess) {
			p.deleteByPolicy(run.Ref)
		}
	}
}

func (p *simulator) deleteByPolicy(ref object.Ref) {
	if p.originals.Has(ref) {
		p.simulation.Destroyed.Insert(ref)
	}
	p.remove(ref)
}

func (p *simulator) remove(ref object.Ref) {
	p.existing.Delete(ref)
	p.originals.Delete(ref)
}

// writeObjects creates the ordinary objects. It deletes those that have left the release, even if they are hooks now.
func (p *simulator) writeObjects() {
	for _, run := range p.Runs {
		isKept, isEarly := p.simulation.KeepMarks[run.Ref]
		if !isEarly {
			isKept = helm.HasKeepMark(p.Live[run.Ref])
		}
		switch {
		case p.Desired.Has(run.Ref):
			p.existing.Insert(run.Ref)
		case p.Deployed.Has(run.Ref) && !isKept:
			p.remove(run.Ref)
		}
	}
}
