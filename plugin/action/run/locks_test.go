package run

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

type acceptingObserver struct{ Observer }

func (acceptingObserver) Replanned(context.Context, *plan.Review) error { return nil }

func TestSecondPlanPassesTheGuardsOfTheFirst(t *testing.T) {
	newPlan := func(op plan.Op, err error) *plan.Plan {
		return &plan.Plan{Objects: []*plan.Object{
			{Ref: object.Ref{Kind: "ConfigMap", Name: "a"}, Op: plan.OpUpdate},
			{Ref: object.Ref{Kind: "ConfigMap", Name: "b"}, Op: op, Err: err, Desired: object.Object{Body: map[string]any{}}},
		}}
	}
	failOn, err := failon.Parse("data", failon.ListWords())
	require.NoError(t, err)
	unreadable := newPlan(plan.OpError, errors.New("timeout"))
	unreadable.FailOn = failOn
	for name, c := range map[string]struct {
		next     *plan.Plan
		isAtomic bool
		fails    string
	}{
		"the same changes":             {next: newPlan(plan.OpUpdate, nil), isAtomic: true},
		"a conflict":                   {next: newPlan(plan.OpRefuse, nil), fails: "nothing was written"},
		"a conflict with --atomic":     {next: newPlan(plan.OpRefuse, nil), isAtomic: true, fails: "nothing was written"},
		"a failed read with --fail-on": {next: unreadable, fails: "nothing was written"},
	} {
		t.Run(name, func(t *testing.T) {
			a := &Apply{options: Options{Agreed: true}, own: ApplyOptions{Atomic: c.isAtomic}}
			a.propose(t.Context(), newPlanned(newPlan(plan.OpUpdate, nil)))
			w := newWriter(a.options, acceptingObserver{})
			err := a.replacePlan(t.Context(), w, newPlanned(c.next), &records.ChangedError{IsExpected: true})
			if c.fails == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.fails)
		})
	}
}

func TestSecondPlanKeepsTheAnswerOfTheUser(t *testing.T) {
	newRun := func(warning string) pendingRun {
		update := &plan.Object{Ref: object.Ref{Kind: "ConfigMap", Name: "a"}, Op: plan.OpUpdate}
		p := &plan.Plan{FailOn: failon.Dangers(), Objects: []*plan.Object{update}}
		danger := plan.Warning(warning, "a danger")
		danger.IsDanger = true
		p.Remarks.Add(danger)
		return newPendingRun(newBasePlan(p), Options{}, "Roll back")
	}
	for name, c := range map[string]struct {
		second            string
		isAsked, mayWrite bool
	}{
		"the accepted warning": {second: "missing-reference", isAsked: true, mayWrite: true},
		"another warning":      {second: "pods-refused", isAsked: true},
		"no question":          {second: "missing-reference"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newRun("missing-reference")
			p.facts.Consent.WillAsk = c.isAsked
			require.NoError(t, p.judge(t.Context()))
			planAgain := func(context.Context) error {
				p = newRun(c.second)
				return nil
			}
			for range 2 { // a further lock may need a third plan
				_, err := replaceProposal(t.Context(), &p, planAgain, &records.ChangedError{})
				require.NoError(t, err)
				require.Equal(t, c.mayWrite, p.mayWrite())
			}
		})
	}
}
