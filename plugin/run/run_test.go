package run

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
)

// A run that writes has a question. Other runs end with a reason, or because nothing has
// changed.
func TestARunWithoutAQuestionWritesNothing(t *testing.T) {
	object := func(op plan.Op, err error) *plan.Object {
		return &plan.Object{Ref: object.Ref{Kind: "ConfigMap", Namespace: "x", Name: string(op)}, Op: op, Err: err, Reason: "because"}
	}
	update, refused := object(plan.OpUpdate, nil), object(plan.OpRefuse, nil)
	unserved := object(plan.OpError, &cluster.ErrNoKind{})
	circle := errors.New("a cycle")
	for name, c := range map[string]struct {
		plan     plan.Plan
		options  Options
		destroys bool
		question string
		fails    string
		verdict  apply.RunVerdict
	}{
		"changes":                       {plan: plan.Plan{Objects: []*plan.Object{update}}, question: "Apply these changes"},
		"changes and a refused object":  {plan: plan.Plan{Objects: []*plan.Object{update, refused}}, question: "Apply these changes"},
		"a record to write":             {plan: plan.Plan{Manifests: []plan.Manifest{{Repair: "why"}}}, question: "Apply these changes"},
		"a deletion":                    {plan: plan.Plan{Objects: []*plan.Object{object(plan.OpDelete, nil)}}, destroys: true, question: "Destroy these objects"},
		"nothing to do":                 {plan: plan.Plan{Objects: []*plan.Object{object(plan.OpNone, nil)}}, verdict: apply.VerdictDone},
		"only a refused object":         {plan: plan.Plan{Objects: []*plan.Object{refused}}, fails: "nothing was written", verdict: apply.VerdictRefused},
		"atomic, with a refused object": {plan: plan.Plan{Objects: []*plan.Object{update, refused}}, options: Options{Atomic: true}, fails: "--atomic needs a plan that can be applied completely", verdict: apply.VerdictRefused},
		"a dry run":                     {plan: plan.Plan{Objects: []*plan.Object{update}}, options: Options{DryRun: true}, verdict: apply.VerdictDone},
		"a kind that isn't served":      {plan: plan.Plan{Objects: []*plan.Object{update, unserved}}, fails: "nothing was written", verdict: apply.VerdictFailed},
		"no possible order":             {plan: plan.Plan{Objects: []*plan.Object{update}, OrderErr: circle}, fails: "a cycle", verdict: apply.VerdictFailed},
	} {
		t.Run(name, func(t *testing.T) {
			loader := &input.Loader{Host: host.Host{Clock: clock.RealClock{}}}
			c.options.Plan.Destroys = c.destroys
			r, err := Run{options: c.options, loader: loader, plan: func(context.Context, *Run) (*Planned, error) {
				return &Planned{Prepared: &Prepared{loader: loader, loaded: input.Source{}.WithoutFiles(), lookup: &records.Lookup{}}, Plan: &c.plan}, nil
			}}.start(t.Context())
			require.NoError(t, err)
			require.Equal(t, c.question, r.Question())
			if c.question != "" {
				return
			}
			result, err := r.Execute(t.Context(), nil)
			if c.fails == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.fails)
			}
			assert.Equal(t, c.verdict, result.LastEvents[len(result.LastEvents)-1].Verdict)
		})
	}
}
