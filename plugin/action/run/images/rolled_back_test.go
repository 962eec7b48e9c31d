package images

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// planImages returns a Deployment for each word of placeImages.
func planImages(live, desired string) (objects []*plan.Object) {
	newBody := func(image string) map[string]any {
		return map[string]any{"containers": []any{map[string]any{"name": "app", "image": image}}}
	}
	for at, image := range placeImages(desired) {
		o := &plan.Object{Ref: at.ref, Op: plan.OpUpdate, Live: newBody(placeImages(live)[at])}
		o.Desired.Body = newBody(image)
		objects = append(objects, o)
	}
	return objects
}

func TestPlanRestoresTheImagesThatTheLastRollbackRemoved(t *testing.T) {
	run := func(result history.Result, applied string) revision {
		r := newRun(result, "", "")
		r.listImages = func() (map[place]string, error) {
			all := map[place]string{}
			for at, image := range placeImages(applied) {
				all[place{ref: at.ref, field: "containers/app"}] = image
			}
			return all, nil
		}
		return r
	}
	done := func(applied string) revision { return run(history.Done, applied) }
	back := func(to int, applied string) revision {
		r := done(applied)
		r.RollbackTo = to
		return r
	}
	rolledBack := timeline{done("v1"), done("v2"), back(1, "v1")}
	for name, c := range map[string]struct {
		runs                timeline
		live, desired, want string
	}{
		"the bad image":              {rolledBack, "v1", "v2", "v2"},
		"a new image":                {rolledBack, "v1", "v3", ""},
		"a renamed workload":         {rolledBack, "v1", "- v2", "v2"},
		"it is live again":           {rolledBack, "v2", "v2", ""},
		"after another release":      {append(rolledBack[:3:3], done("v3")), "v3", "v2", "v2"},
		"after an undone retry":      {append(rolledBack[:3:3], run(history.RolledBack, "v2")), "v1", "v2", "v2"},
		"deployed on purpose":        {append(rolledBack[:3:3], done("v2"), done("v3")), "v3", "v2", ""},
		"an undo by --atomic":        {timeline{done("v1"), run(history.RolledBack, "v2")}, "v1", "v2", ""},
		"an undo before a rollback":  {timeline{done("v1"), done("v2"), run(history.RolledBack, "v3"), back(1, "v1")}, "v1 -", "v2 v3", "v2"},
		"a failed release":           {timeline{done("v1"), run(history.Failed, "v2"), back(1, "v1")}, "v1", "v2", "v2"},
		"two rollbacks in a row":     {timeline{done("v1"), done("v2"), done("v3"), back(2, "v2"), back(1, "v1")}, "v1", "v3", "v3"},
		"a release has replaced it":  {timeline{done("v1"), done("v2"), done("v3"), back(1, "v1")}, "v1", "v2", ""},
		"an earlier rollback":        {append(rolledBack[:3:3], done("v3"), back(3, "v1")), "v1", "v2", ""},
		"a canary has kept it":       {timeline{done("v1 v2"), done("v2 v2"), back(1, "v1 v2")}, "v1 v2", "v2 v2", "v2"},
		"a sidecar of a new service": {timeline{done("v1 proxy"), done("proxy proxy"), back(1, "v1 proxy")}, "v1 proxy", "v1 proxy proxy", ""},
	} {
		for i := range c.runs {
			c.runs[i].Number = i + 1
		}
		restored := c.runs.findRolledBack().ListRestored(planImages(c.live, c.desired))
		assert.Equal(t, c.want, strings.Join(restored, " "), name)
	}
}

func TestAnImageOfManyWorkloadsNeedsFewAllocations(t *testing.T) {
	const workloads = 1000
	shared := newRun(history.Done, "", strings.Repeat("proxy ", workloads))
	shared.Number = 2
	back := newRun(history.Done, "", "")
	back.RollbackTo = 1
	allocations := testing.AllocsPerRun(1, func() { timeline{shared, back}.findRolledBack() })
	assert.Less(t, allocations, 2.0*workloads)
}
