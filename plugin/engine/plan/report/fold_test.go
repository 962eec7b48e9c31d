package report

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// settingsChange returns the update of a ConfigMap with one key.
func settingsChange(namespace string, before, after any) Object {
	body := func(value any) map[string]any {
		return map[string]any{"metadata": map[string]any{"namespace": namespace}, "data": map[string]any{"mode": value}}
	}
	return Object{APIVersion: "v1", Kind: "ConfigMap", Namespace: namespace, Name: "settings", Op: plan.OpUpdate, Before: body(before), After: body(after)}
}

func TestFoldJoinsOnlyEqualRoutineChanges(t *testing.T) {
	t.Parallel()
	secret := func(value string) any {
		masked := mask.New(nil).One(map[string]any{"apiVersion": "v1", "kind": "Secret", "stringData": map[string]any{"key": value}})
		return masked["stringData"]
	}
	for _, test := range []struct {
		name   string
		change func(o *Object, plan int)
		folds  bool
	}{
		{"an equal update", func(*Object, int) {}, true},
		{"an equal creation", func(o *Object, _ int) { o.Op, o.Before = plan.OpCreate, nil }, true},
		{"another old value", func(o *Object, i int) { *o = settingsChange(o.Namespace, i, "b") }, false},
		{"another new value", func(o *Object, i int) { *o = settingsChange(o.Namespace, "a", i) }, false},
		{"a number and a text", func(o *Object, i int) { *o = settingsChange(o.Namespace, "a", []any{1, "1"}[i]) }, false},
		{"another name", func(o *Object, _ int) { o.Name += o.Namespace }, false},
		{"another predecessor", func(o *Object, _ int) { o.Predecessor = &Predecessor{Name: o.Namespace} }, false},
		{"drift", func(o *Object, _ int) { o.Differences = []plan.Difference{{Verdict: plan.VerdictDrift}} }, false},
		{"a conflict", func(o *Object, _ int) { o.Differences = []plan.Difference{{Verdict: plan.VerdictConflict}} }, false},
		{"a deletion", func(o *Object, _ int) { o.Op, o.After = plan.OpDelete, nil }, false},
		{"a replacement", func(o *Object, _ int) { o.Op = plan.OpReplace }, false},
		{"an object that was deleted by hand", func(o *Object, _ int) { o.Op, o.Before, o.Missing = plan.OpCreate, nil, true }, false},
		{"a note", func(o *Object, _ int) { o.Notes = []string{"look"} }, false},
		{"a masked update", func(o *Object, _ int) { *o = settingsChange(o.Namespace, "a", secret(o.Namespace)) }, false},
		{"a masked creation", func(o *Object, _ int) {
			*o = settingsChange(o.Namespace, "a", secret(o.Namespace))
			o.Op, o.Before = plan.OpCreate, nil
		}, false},
	} {
		var plans []*Plan
		for i, namespace := range []string{"staging", "prod"} {
			o := settingsChange(namespace, "a", "b")
			test.change(&o, i)
			plans = append(plans, &Plan{Objects: []Object{o}})
		}
		common, remaining := Fold(plans)
		assert.Equal(t, test.folds, len(common) == 1, test.name)
		assert.Equal(t, test.folds, len(remaining[0].Objects)+len(remaining[1].Objects) == 0, test.name)
	}
}

func TestFoldKeepsEveryChangeOnce(t *testing.T) {
	t.Parallel()
	in := func(namespaces ...string) *Plan {
		p := &Plan{}
		for _, namespace := range namespaces {
			p.Objects = append(p.Objects, settingsChange(namespace, "a", "b"))
		}
		p.Summary = summarise(p)
		return p
	}
	plans := []*Plan{in("shop", "blog", "docs"), nil, in("shop", "news"), in("shop")}
	common, remaining := Fold(plans)
	require.Len(t, common, 2)
	assert.Equal(t, [][]int{{0, 2, 3}, {0, 2}}, [][]int{common[0].In, common[1].In})
	assert.Equal(t, []string{"shop", "{blog,news}"}, []string{common[0].Plan.Objects[0].Namespace, common[1].Plan.Objects[0].Namespace})
	assert.Equal(t, plans[0].Objects[2:], remaining[0].Objects)
	assert.Equal(t, 3, remaining[0].Summary.Update, "the summary counts the folded changes too")
	assert.Nil(t, remaining[1])
	assert.Equal(t, in("shop", "blog", "docs"), plans[0], "the input is unchanged")
}

func TestFoldJoinsHooksWithEqualEvents(t *testing.T) {
	t.Parallel()
	hookAt := func(event string) *Plan {
		hook := settingsChange("shop", "a", "b")
		hook.HookEvents = []string{event}
		return &Plan{Hooks: []Object{hook}}
	}
	common, remaining := Fold([]*Plan{hookAt("pre-upgrade"), hookAt("pre-install"), hookAt("pre-upgrade")})
	require.Len(t, common, 1)
	assert.Equal(t, []int{0, 2}, common[0].In)
	assert.Len(t, common[0].Plan.Hooks, 1)
	assert.Empty(t, common[0].Plan.Objects)
	assert.Empty(t, remaining[0].Hooks)
	assert.Equal(t, 1, remaining[0].CountHooks())
	assert.Len(t, remaining[1].Hooks, 1)
}
