package run

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/held"
)

// maxRefusals limits the number of objects in an error.
const maxRefusals = 5

// SeeAbove replaces a reason that the plan has shown.
const SeeAbove = "see the diff above"

// newStopError returns the error of a run that ends before its first write.
func newStopError(list plan.Obstacles, advice ...string) error {
	err := FormatObstacles(list, advice...)
	if len(list.With(plan.OutcomeStop)) == 0 && len(list.Failing()) > 0 {
		return fmt.Errorf("the run would not finish:%w", err)
	}
	return host.Unwritten(err)
}

// FormatObstacles returns an error with a line for each obstacle, and then the advice. It begins with a line break.
// The first obstacle that fails the command gives its ending.
func FormatObstacles(list plan.Obstacles, advice ...string) error {
	format := func(briefEnd *string) (text string) {
		for _, reason := range list.ListReasons(briefEnd) {
			text += "\n  " + strings.ReplaceAll(reason, "\n", "\n    ")
		}
		return text
	}
	reasons := &host.RepeatError{Err: errors.New(format(nil)), Brief: format(new(": " + SeeAbove))}
	err := &host.Error{Ending: host.Failed, Err: appendLines(reasons, advice)}
	if first := slices.Concat(list.Failing(), list)[0]; first.IsRefusal() {
		err.Ending = host.Refused
	}
	return err
}

// Obstacle implements Run.
func (p *pendingRun) Obstacle() error {
	list := p.Review().Obstacles
	if len(list.Failing()) > 0 {
		return newStopError(list.Lasting(), p.adviseOnObstacles()...)
	}
	return nil
}

// adviseOnObstacles returns the ways on. Those that lose nothing come first, and the flags come last.
func (p *pendingRun) adviseOnObstacles() []string {
	list := p.Review().Obstacles.Lasting()
	lines := slices.Concat(held.ExplainPlan(p.Plan()), list.ListRemedies(), p.restAdvice)
	if p.isSaved && len(list.ListPlanFlags()) > 0 {
		return append(lines, "A saved plan accepts no further flag. If you intend this, save a new plan with "+list.FormatFlags())
	}
	if flags := list.AdviseOnFlags(); flags != "" {
		return append(lines, flags)
	}
	return lines
}

// checkNothingLeft is for a run without work. It fails if the run leaves an object that it should write or delete.
func (p *pendingRun) checkNothingLeft() error {
	list := p.Review().Obstacles.Lasting()
	if slices.ContainsFunc(list, plan.Obstacle.IsOfObject) {
		return newStopError(list, p.adviseOnObstacles()...)
	}
	return nil
}

// explainLeft returns the error of a run that has done its work, apart from the deletions that its plan leaves. err is
// the result so far, and may be nil.
func (p *pendingRun) explainLeft(ctx context.Context, err error) error {
	list := p.Review().Obstacles.With(plan.OutcomeLeave)
	switch {
	case len(list) == 0:
		return err
	case err == nil:
		return fmt.Errorf("the run has left objects:%w", FormatObstacles(list, p.adviseOnObstacles()...))
	case host.IsRefused(ctx, err):
		return appendLines(err, p.adviseOnObstacles())
	}
	return err
}
