package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func updatePlan(change func(*Plan)) *Plan {
	data := func(x, replicas string) map[string]any { return map[string]any{"x": x, "replicas": replicas} }
	p := &Plan{Objects: []*Object{
		{Ref: object.Ref{Kind: "ConfigMap", Name: "same"}},
		{
			Ref: object.Ref{Kind: "ConfigMap", Name: "a"}, UID: "u", Op: OpUpdate, Request: Request{Send: data("2", "5")},
			Differences: []Difference{{Path: ".x", Verdict: VerdictChange}},
			Diff:        Diff{Before: data("1", "5"), LeftToCluster: []fieldpath.Path{fieldpath.MakePathOrDie("replicas")}},
		},
	}}
	change(p)
	return p
}

func TestPlansAreTheSameIfTheyMakeTheSameChanges(t *testing.T) {
	tests := map[string]struct {
		change func(*Plan)
		want   bool
	}{
		"equal":                    {func(*Plan) {}, true},
		"another resourceVersion":  {func(p *Plan) { p.Objects[1].ResourceVersion = "8" }, true},
		"another unchanged object": {func(p *Plan) { p.Objects = p.Objects[1:] }, true},
		"a field that is left to the cluster": {func(p *Plan) {
			p.Objects[1].Request.Send["replicas"], p.Objects[1].Diff.Before["replicas"] = "6", "6"
		}, true},
		"another operation":    {func(p *Plan) { p.Objects[1].SetOp(OpCreate, "") }, false},
		"another live value":   {func(p *Plan) { p.Objects[1].Diff.Before["x"] = "3" }, false},
		"another request":      {func(p *Plan) { p.Objects[1].Request.Send["x"] = "3" }, false},
		"another verdict":      {func(p *Plan) { p.Objects[1].Differences[0].Verdict = VerdictDrift }, false},
		"a takeover":           {func(p *Plan) { p.Objects[1].Request.Patch = &Patch{TakesOver: true} }, false},
		"a recreated object":   {func(p *Plan) { p.Objects[1].UID = "v" }, false},
		"an additional object": {func(p *Plan) { p.Objects[0].SetOp(OpDelete, "") }, false},
		"a record to repair":   {func(p *Plan) { p.Manifests = []Manifest{{Name: "m", Repair: Repair{Reason: "lost"}}} }, false},
		"a missing object":     {func(p *Plan) { p.Objects = p.Objects[:1] }, false},
	}
	for name, tc := range tests {
		assert.Equal(t, tc.want, Same(updatePlan(func(*Plan) {}), updatePlan(tc.change)), name)
	}
}
