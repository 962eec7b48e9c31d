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
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

var errDeclined = errors.New("declined")

// observer is a Display that records its calls and declines every question.
type observer struct {
	question string
	ended    *apply.Event
}

func (*observer) ShowPlan(context.Context, *plan.Plan) error { return nil }

func (o *observer) Confirm(_ context.Context, question string, _ *plan.Plan) (map[object.Ref]bool, error) {
	o.question = question
	return nil, errDeclined
}

func (*observer) ShowProgress() (func(apply.Event), func(), error) {
	return nil, nil, errors.New("nothing is written")
}

func (o *observer) ShowUnwritten(events []apply.Event) error {
	o.ended = &events[len(events)-1]
	return nil
}

// A run writes only after confirmation. Other runs end with a reason, or because nothing has
// changed.
func TestRunWritesNothingWithoutConfirmation(t *testing.T) {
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
		verdict  apply.Verdict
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
		"no possible order":             {plan: plan.Plan{Objects: []*plan.Object{update}, Disorder: circle}, fails: "a cycle", verdict: apply.VerdictFailed},
	} {
		t.Run(name, func(t *testing.T) {
			h := &Host{Clock: clock.RealClock{}, Notify: func(n Notice) { t.Log(n.Text) }}
			seen := &observer{}
			r := &writingRun{Options: c.options, host: h, display: seen, destroys: c.destroys}
			r.plan = func(context.Context) (*Planned, error) {
				return &Planned{Prepared: &Prepared{host: h, loaded: &Loaded{}}, Plan: &c.plan}, nil
			}
			err := r.run(t.Context())
			assert.Equal(t, c.question, seen.question)
			if c.question != "" {
				require.ErrorIs(t, err, errDeclined)
				assert.Nil(t, seen.ended)
				return
			}
			if c.fails == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.fails)
			}
			require.NotNil(t, seen.ended)
			assert.Equal(t, c.verdict, seen.ended.Verdict)
		})
	}
}
