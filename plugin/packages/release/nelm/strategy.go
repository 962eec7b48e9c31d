package nelm

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Strategy returns the rules that packages plan and apply follow themselves. Package
// release handles the others: stages, dependencies and deletion after success.
func (r Rules) Strategy() rules.Strategy {
	s := rules.Strategy{
		NoWait:             r.NonBlocking,
		FailureIgnored:     r.FailMode == Ignore,
		Propagation:        r.Propagation,
		ReplicasOnCreation: r.ReplicasOnCreation,
		FailuresAllowed:    r.FailuresAllowed,
		Idle:               r.Idle,
		RunsOnce:           r.Hook,
	}
	switch {
	case r.Has(SkipUpdate):
		s.Update = rules.UpdateSkip
	case r.Deletes(BeforeCreationIfImmutable):
		s.Update = rules.UpdateReplace
	}
	return s
}

// Strategies returns a function for planner.Policy with the strategies of a release's objects.
// Objects without known rules are read as objects that aren't hooks.
func Strategies(known map[object.Ref]Rules) func(body map[string]any) (rules.Strategy, error) {
	return func(body map[string]any) (rules.Strategy, error) {
		o := object.Object{Body: body}
		r, ok := known[o.Ref()]
		if !ok {
			var err error
			r, err = Read(o)
			if err != nil {
				return rules.Strategy{}, err
			}
		}
		return r.Strategy(), nil
	}
}
