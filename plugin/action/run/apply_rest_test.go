package run

import (
	"strings"
	"testing"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

func TestOnlyManifestsThatComeAfterNoObstacleCanBeApplied(t *testing.T) {
	dependencies := map[string][]string{"api": {"db"}, "web": {"api"}}
	for name, c := range map[string]struct {
		obstacle plan.Obstacle
		want     string
	}{
		"the first one is refused":  {plan.Obstacle{Outcome: plan.OutcomeStop, Manifests: []string{"db"}}, "docs"},
		"the last one is refused":   {plan.Obstacle{Outcome: plan.OutcomeStop, Manifests: []string{"web"}}, "db api docs"},
		"the whole run is refused":  {plan.Obstacle{Outcome: plan.OutcomeStop}, ""},
		"an obstacle is only named": {plan.Obstacle{Outcome: plan.OutcomeNote}, "db api web docs"},
	} {
		p := &plan.Plan{Manifests: []plan.Manifest{{Name: "unchanged"}}}
		for _, manifest := range strings.Fields("db api web docs") {
			p.Manifests = append(p.Manifests, plan.Manifest{Name: manifest})
			p.Objects = append(p.Objects, &plan.Object{Manifest: manifest, Op: plan.OpUpdate, Ref: object.Ref{Kind: "ConfigMap", Name: manifest}})
		}
		assert.Equal(t, c.want, strings.Join(findUnobstructed(&plan.Review{Plan: p, Obstacles: plan.Obstacles{c.obstacle}}, dependencies), " "), name)
	}
}

func TestManifestThatNeedsAnObjectOfARefusedOneIsNotAdvised(t *testing.T) {
	newObject := func(manifest, kind, name string) *plan.Object {
		o := &plan.Object{Manifest: manifest, Op: plan.OpCreate, Ref: object.Ref{Kind: kind, Name: name}}
		o.Desired.Body = map[string]any{}
		return o
	}
	namespace := newObject("base", "Namespace", "shop")
	inside := newObject("inside", "ConfigMap", "settings")
	inside.Ref.Namespace = "shop"
	giver := newObject("giver", "Service", "old")
	giver.Handover.Claimants = []*plan.Object{namespace}
	p := &plan.Plan{
		Objects:   []*plan.Object{namespace, inside, giver, newObject("free", "ConfigMap", "other")},
		Manifests: []plan.Manifest{{Name: "base"}, {Name: "inside"}, {Name: "giver"}, {Name: "free"}},
	}
	obstacles := plan.Obstacles{{Outcome: plan.OutcomeStop, Manifests: []string{"base"}}}
	assert.Equal(t, []string{"free"}, findUnobstructed(&plan.Review{Plan: p, Obstacles: obstacles}, nil))
}
