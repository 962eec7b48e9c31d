package run

// FailOn returns the values of --fail-on. If flag is nil, they come from the tazuna.yaml.
func (l *Loaded) FailOn(flag []string) []string {
	if flag != nil || l.File == nil {
		return flag
	}
	return l.File.Tazuna.Spec.FailOn
}

// withSettings takes the values of flags that aren't given from the tazuna.yaml.
func (o PlanOptions) withSettings(l *Loaded) PlanOptions {
	o.FailOn, o.Policy.RemoveAdded = l.FailOn(o.FailOn), l.File != nil && l.File.Tazuna.Spec.RemoveAdded
	if o.RemoveAdded != nil {
		o.Policy.RemoveAdded = *o.RemoveAdded
	}
	return o
}

// refuseFindings refuses a plan that has a finding of --fail-on.
func (p *Planned) refuseFindings() error {
	if err := p.Plan.CheckFailOn(); err != nil {
		return refusal("%w\nnothing was written", err)
	}
	return nil
}
