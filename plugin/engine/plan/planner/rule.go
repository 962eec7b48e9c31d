package planner

import "context"

// decision lists the changes that a rule asks for. An empty one keeps everything as it is.
type decision[View any] []func(View)

// An objectRule reads one desired object. changes.go has the parts of its decision.
type (
	objectRule     = func(context.Context, *subject) (objectDecision, error)
	objectDecision = decision[*subject]
)

// A Rule reads the whole plan.
type Rule = func(context.Context, *Draft) (Decision, error)

// Decision is the result of a Rule. decisions.go has its parts.
type Decision = decision[*Draft]

// follow asks the rules of one phase in their order. Each sees the decisions of the earlier ones. An error ends the
// whole plan, so a rule refuses an object that has a problem.
func follow[View any](ctx context.Context, view View, rules []func(context.Context, View) (decision[View], error)) error {
	for _, rule := range rules {
		if err := ctx.Err(); err != nil {
			return err
		}
		changes, err := rule(ctx, view)
		if err != nil {
			return err
		}
		for _, change := range changes {
			change(view)
		}
	}
	return nil
}

// phase returns the step that follows some rules.
func phase(rules []objectRule) step {
	return func(ctx context.Context, s *subject) error { return follow(ctx, s, rules) }
}
