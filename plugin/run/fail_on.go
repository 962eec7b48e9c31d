package run

import (
	"cmp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
)

// withSettings takes the values of flags that aren't given from the tazuna.yaml.
func withSettings(policy planner.Policy, l *input.Loaded) planner.Policy {
	policy.FailOn = l.FailOn(policy.FailOn)
	policy.RemoveAdded = cmp.Or(policy.RemoveAdded, new(l.File.Tazuna.Spec.RemoveAdded))
	return policy
}

// refuseFindings refuses a plan that has a finding of --fail-on.
func (p *Planned) refuseFindings() error {
	if err := p.Plan.CheckFailOn(); err != nil {
		return host.Refuse("%w\nnothing was written", err)
	}
	return nil
}
