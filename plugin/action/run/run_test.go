package run

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func newPlanned(p *plan.Plan) *ReleasePlan {
	compared := newBasePlan(p)
	return &ReleasePlan{inputs: &releaseInputs{}, Plan: p, compared: compared, files: &builtFiles{conn: compared.conn, set: compared.set}}
}

// newBasePlan returns a plan without files and without a cluster.
func newBasePlan(p *plan.Plan) *objectPlan {
	conn := &connection{
		loader: &input.Loader{Host: host.Host{Clock: clock.RealClock{}}},
		loaded: input.Source{}.WithoutFiles(),
		lookup: &records.Lookup{},
	}
	set := conn.newPlanInput(nil)
	return &objectPlan{conn: conn, set: set, Plan: p, review: plan.NewReview(p)}
}

// A run that writes has a question. Other runs end with a reason, or because nothing has
// changed.
func TestARunWithoutAQuestionWritesNothing(t *testing.T) {
	object := func(op plan.Op, err error) *plan.Object {
		ref := object.Ref{Kind: "ConfigMap", Namespace: "x", Name: string(op)}
		o := &plan.Object{Ref: ref, Op: op, Err: err, Reason: "because"}
		if op == plan.OpRefuse { // it is no deletion
			o.Desired.Body = map[string]any{}
		}
		return o
	}
	update, refused := object(plan.OpUpdate, nil), object(plan.OpRefuse, nil)
	unserved := object(plan.OpError, &cluster.ErrNoKind{})
	circle := errors.New("a cycle")
	for name, c := range map[string]struct {
		plan     plan.Plan
		options  Options
		own      ApplyOptions
		destroys bool
		question string
		fails    string
		verdict  apply.RunVerdict
	}{
		"changes":                       {plan: plan.Plan{Objects: []*plan.Object{update}}, question: "Apply these changes"},
		"changes and a refused object":  {plan: plan.Plan{Objects: []*plan.Object{update, refused}}, fails: "nothing was written", verdict: apply.VerdictRefused},
		"a record to write":             {plan: plan.Plan{Manifests: []plan.Manifest{{Repair: plan.Repair{Reason: "why"}}}}, question: "Apply these changes"},
		"a deletion":                    {plan: plan.Plan{Objects: []*plan.Object{object(plan.OpDelete, nil)}}, destroys: true, question: "Destroy these objects"},
		"nothing to do":                 {plan: plan.Plan{Objects: []*plan.Object{object(plan.OpNone, nil)}}, verdict: apply.VerdictDone},
		"only a refused object":         {plan: plan.Plan{Objects: []*plan.Object{refused}}, fails: "nothing was written", verdict: apply.VerdictRefused},
		"atomic, with a refused object": {plan: plan.Plan{Objects: []*plan.Object{update, refused}}, own: ApplyOptions{Atomic: true}, fails: "nothing was written", verdict: apply.VerdictRefused},
		"a dry run":                     {plan: plan.Plan{Objects: []*plan.Object{update}}, options: Options{DryRun: true}, verdict: apply.VerdictDone},
		"a kind that isn't served":      {plan: plan.Plan{Objects: []*plan.Object{update, unserved}}, fails: "nothing was written", verdict: apply.VerdictFailed},
		"no possible order":             {plan: plan.Plan{Objects: []*plan.Object{update}, OrderErr: circle}, fails: "a cycle", verdict: apply.VerdictFailed},
	} {
		t.Run(name, func(t *testing.T) {
			if c.destroys {
				d := &Destroy{options: c.options}
				d.propose(newBasePlan(&c.plan))
				require.NoError(t, d.review(t.Context()))
				require.Equal(t, c.question, d.Question())
				return
			}
			r := &Apply{options: c.options, own: c.own}
			r.propose(t.Context(), newPlanned(&c.plan))
			require.NoError(t, r.review(t.Context()))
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
