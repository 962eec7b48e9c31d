package obstacle

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Facts are what a plan doesn't know about its run.
type Facts struct {
	Command Command
	// IsPartial is set for a run that does what it can, such as a rollback. IsAtomic is the flag --atomic.
	IsPartial, IsAtomic bool
	// Known has the obstacles from outside the plan, such as locks, permissions and a saved plan. Find adds what the
	// table says about them.
	Known plan.Obstacles
	// Flags are those that the user can add to the command.
	Flags   []plan.Remedy
	Consent Consent
}

// Consent says which warnings the user accepts by confirming a run.
type Consent struct {
	// WillAsk is set if the user is still to be asked.
	WillAsk bool
	// Checks are those of an earlier answer.
	Checks []string
}

func (c Consent) covers(check string) bool { return c.WillAsk || slices.Contains(c.Checks, check) }

// Find returns the obstacles of a plan that has its effects.
func Find(p *plan.Review, facts Facts) plan.Obstacles {
	found := slices.Concat(facts.Known, findInObjects(p.Plan, facts), findInLeftovers(p.Plan, facts), findInFindings(p))
	if p.OrderErr != nil {
		found = append(found, plan.Obstacle{Type: plan.ObstacleOrder, Message: p.OrderErr.Error()})
	}
	return judge(found, facts)
}

// FindInFindings is Find for a plan that no apply of this plugin will run, or that lacks live objects.
func FindInFindings(p *plan.Review, command Command) plan.Obstacles {
	return judge(findInFindings(p), Facts{Command: command})
}

// FindInReport is FindInFindings for the report of another process.
func FindInReport(r *report.Plan) plan.Obstacles {
	return judge(checkEdits(r.FailOn, r.ListEdits(), listStopping(r.ListFindings(), r.FailOn)), Facts{Command: Diff})
}

// judge sorts obstacles by the table, and completes them.
func judge(found plan.Obstacles, facts Facts) (all plan.Obstacles) {
	canAdd := func(flag plan.Remedy) bool { return slices.Contains(facts.Flags, flag) }
	for _, r := range listRows() {
		for _, o := range found {
			if o.Type != r.name {
				continue
			}
			if o.Check == "" {
				o.Flags = slice.Filter(o.Flags, canAdd)
			}
			all = append(all, r.complete(o, facts))
		}
	}
	return all
}
