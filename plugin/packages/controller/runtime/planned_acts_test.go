package runtime

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func TestActsTakeEffectWithTheirWrite(t *testing.T) {
	newObject := func(name string, op plan.Op) *plan.Object {
		return &plan.Object{Ref: object.Ref{Kind: "Service", Namespace: "a", Name: name}, Op: op}
	}
	same := newObject("same", plan.OpNone)
	changed := newObject("changed", plan.OpUpdate)
	removed := newObject("removed", plan.OpDelete)
	newEffect := func(text string, sources ...*plan.Object) plan.Finding {
		about := plan.EffectObject(same.Ref)
		return plan.Finding{IsEffect: true, Object: about, Message: about.String() + " " + text, Predicate: text, Sources: sources}
	}
	p := &plan.Plan{
		Objects: []*plan.Object{same, changed, removed},
		Remarks: plan.Findings{newEffect("alone", same), newEffect("by both", changed, removed), newEffect("by deletion", removed)},
	}
	shown, err := debug.MaskPlan(plan.NewReview(p), debug.Hide{})
	require.NoError(t, err)
	planned, immediate := planActs(plan.NewReview(p), shown, mask.Masker{})
	listTargets := func(acts []report.Act) (targets []string) {
		for _, act := range acts {
			targets = append(targets, act.Target)
		}
		return targets
	}
	assert.Equal(t, []string{"Service a/same alone"}, listTargets(immediate))
	for _, step := range []struct {
		name  string
		write cluster.Write
		want  []string
	}{
		{"an unchanged object", cluster.Write{Ref: same.Ref}, nil},
		{"an update", cluster.Write{Ref: changed.Ref}, []string{"Service a/changed", "Service a/same by both"}},
		{"a second write", cluster.Write{Ref: changed.Ref}, nil},
		{"a patch before the deletion", cluster.Write{Ref: removed.Ref}, nil},
		{"the deletion", cluster.Write{Ref: removed.Ref, IsDeletion: true}, []string{"Service a/removed", "Service a/same by deletion"}},
	} {
		assert.Equal(t, step.want, listTargets(planned.take(step.write)), step.name)
	}
}

func TestLaterApplyKeepsTheActsOfOtherFields(t *testing.T) {
	r := &Runtime{Options: Options{Guest: true}}
	a := &app{}
	selector := report.Act{Verb: "update", Target: "Service a/b", Content: ".spec.selector"}
	ports := report.Act{Verb: "update", Target: "Service a/b", Content: ".spec.ports"}
	for _, act := range []report.Act{selector, ports, ports} {
		r.keepAct(a, act)
	}
	assert.Equal(t, []report.Act{selector, ports}, a.acts)
}
