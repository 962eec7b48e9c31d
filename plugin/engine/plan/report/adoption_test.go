package report

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestAdoptionIsSummedUpOnce(t *testing.T) {
	untracked := func(manifest, name string, op plan.Op, managers ...string) *plan.Object {
		return &plan.Object{Manifest: manifest, Ref: object.Ref{Kind: "A", Name: name}, Op: op, Ownership: plan.Ownership{Untracked: true, FormerManagers: managers}}
	}
	r := New(plan.NewReview(&plan.Plan{Objects: []*plan.Object{
		untracked("m", "a", plan.OpAdopt, "kapp"), untracked("m", "b", plan.OpUpdate, "helm", "kapp"), untracked("m", "c", plan.OpRefuse),
		untracked("single", "d", plan.OpAdopt, "helm"),
	}}), mask.New(nil))
	assert.Equal(t, []string{"2 objects exist and are not tracked yet: manifest m will adopt them, and take over the fields owned by helm, kapp. " +
		"Values will change in 1 of them: A b"}, r.Notes)
	var notes []string
	for _, o := range r.Objects {
		assert.True(t, o.Untracked)
		notes = append(notes, o.Notes...)
	}
	assert.Equal(t, []string{
		"the object exists and is not tracked yet: manifest m will track it",
		"the object exists and is not tracked yet: manifest single will track it, and take over the fields owned by helm",
	}, notes)
}

func TestAdoptionTellsLabelsFromValues(t *testing.T) {
	update := func(name string, paths ...string) *plan.Object {
		o := &plan.Object{Ref: object.Ref{Kind: "Secret", Name: name}, Op: plan.OpUpdate}
		for _, path := range paths {
			o.Differences = append(o.Differences, plan.Difference{Path: path, Verdict: plan.VerdictRemove})
		}
		return o
	}
	const label = ".metadata.labels.app.kubernetes.io/managed-by"
	assert.Equal(t, "2 objects exist and are not tracked yet: manifest m will adopt them. Values will change in 1 of them: Secret b. "+
		"Only labels or annotations will change in 1 of them: Secret a",
		describeAdoption("m", []*plan.Object{update("a", label), update("b", label, ".data.password")}))
}
