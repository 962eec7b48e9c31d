package rollback

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestWhatBecomesOfAJob(t *testing.T) {
	format := func(image, rest string) string {
		if image == "" {
			return ""
		}
		return fmt.Sprintf("{apiVersion: batch/v1, kind: Job, metadata: {name: a}, spec: {template: {spec: {containers: [{image: %s}]}}}, %s}", image, rest)
	}
	const finished, running = "status: {conditions: [{type: Complete, status: 'True'}]}", "status: {active: 1}"
	ref := object.Ref{Group: "batch", Kind: "Job", Name: "a"}
	unstarted := sets.New(ref)
	selected := func(object.Ref) bool { return true }
	for name, c := range map[string]struct {
		then, now, status string
		choices           JobChoices
		want              string
	}{
		"unchanged":                  {"one", "one", finished, JobChoices{}, "stays"},
		"replaced":                   {"one", "two", finished, JobChoices{}, "stays, marked"},
		"replaced, with --prune":     {"one", "two", finished, JobChoices{DeletesLater: true}, "stays, marked"},
		"new":                        {"", "two", finished, JobChoices{}, "stays, marked"},
		"new, with --prune":          {"", "two", finished, JobChoices{DeletesLater: true}, "deleted"},
		"pruned":                     {"one", "", "", JobChoices{}, "stays, marked"},
		"running":                    {"one", "two", running, JobChoices{}, "runs, marked"},
		"running, with --prune":      {"one", "two", running, JobChoices{DeletesLater: true}, "deleted"},
		"running, and selected":      {"one", "two", running, JobChoices{IsSelected: selected}, "runs, marked"},
		"finished, and selected":     {"one", "two", finished, JobChoices{IsSelected: selected}, "restored"},
		"never started":              {"one", "two", running, JobChoices{Unstarted: unstarted}, "deleted"},
		"never started, and to keep": {"one", "two", running, JobChoices{Unstarted: unstarted, KeepsUnstarted: true}, "runs, marked"},
	} {
		destination := newDestination(entries(t, format(c.then, "")), entries(t, format(c.now, "")))
		destination.Jobs = c.choices
		live := map[object.Ref]Live{}
		if c.status != "" {
			live[ref] = Live{Body: body(t, format(c.now, c.status))}
		}
		r := destination.Restore(live)
		p := finish(t, plan.Plan{Manifests: []plan.Manifest{{Name: "m"}}}, r.MarkJobs)
		got := "stays"
		switch {
		case len(r.Objects) > 0:
			got = "restored"
		case len(r.Kept) == 0:
			got = "deleted"
		case len(r.ListRunningJobs()) > 0:
			got = "runs"
		}
		if len(r.Kept) > 0 && len(p.Manifests[0].LeftJobs) > 0 {
			got += ", marked"
		}
		assert.Equal(t, c.want, got, name)
	}
}
