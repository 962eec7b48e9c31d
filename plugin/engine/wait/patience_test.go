package wait

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// change is a new state of the subject with this ID, or of its Pod.
type change struct {
	second     int
	id         ID
	live, pods string
}

// playRun creates objects with --fail-fast, and returns the first failure or else the last report.
func playRun(t *testing.T, objects []string, changes []change) string {
	t.Helper()
	h := newHarness(t, Policy{Timeout: 15 * time.Minute, Stuck: FailIfStuck})
	for id, text := range objects {
		subject := scene{answer: text}.newSubject(t)
		subject.ID = ID(id)
		h.send(Begin{subject})
	}
	for _, c := range changes {
		h.runUntil(time.Duration(c.second) * time.Second)
		if c.pods != "" {
			h.podsByID[c.id] = c.pods
		}
		if c.live != "" {
			h.send(Seen{ID: c.id, Live: parse(t, c.live)})
		}
	}
	h.runUntil(time.Hour)
	i := slices.IndexFunc(h.log, func(line string) bool { return strings.HasSuffix(line, "failed") })
	if i < 0 {
		i = len(h.log) - 1
	}
	return h.log[i]
}

func TestFailFastWaitsForTheRestOfTheRun(t *testing.T) {
	const web, db, migration = 0, 1, 2
	unready := deployment(1, 0)
	ready := deployment(1, 1)
	complete := job(`conditions: [{type: Complete, status: "True"}]`)
	crashes := func(second int, id ID, restarts int) change {
		return change{second: second, id: id, pods: pod(restarts, backOff)}
	}
	two := []string{unready, unready}
	three := []string{unready, unready, job("")}
	for name, c := range map[string]struct {
		objects []string
		changes []change
		wanted  string
	}{
		"a slow database": {two, []change{crashes(30, web, 3), crashes(70, web, 4), {90, db, ready, ""}, {150, web, ready, ""}}, "2m30s ready"},
		"it wasn't the database": {
			two, []change{crashes(30, web, 3), crashes(70, web, 4), {90, db, ready, ""}, crashes(150, web, 5)}, "2m33s failed",
		},
		"no further attempt": {two, []change{crashes(30, web, 3), {40, db, ready, ""}}, "2m3s failed"},
		"a quick neighbour":  {two, []change{{5, db, ready, ""}, crashes(30, web, 3)}, "33s failed"},
		"both crash":         {two, []change{crashes(30, web, 3), crashes(30, db, 3)}, "33s failed"},
		"the other has failed": {
			[]string{unready, job("")}, []change{crashes(30, web, 3), {50, db, job(`conditions: [{type: Failed, status: "True"}]`), ""}}, "50s failed",
		},
		"the migration crashes too": {[]string{unready, job("")}, []change{crashes(30, web, 3), crashes(30, db, 3)}, "43s failed"},
		"a chain": {three, []change{
			crashes(30, web, 3), crashes(30, migration, 3),
			{90, db, ready, ""},
			crashes(100, web, 4),
			{150, migration, "", pod(4, running)},
			{240, migration, complete, ""},
			{310, web, ready, ""},
		}, "5m10s ready"},
		"a late registry": {two, []change{{0, web, "", pod(0, noImage)}, {160, db, ready, ""}, {310, web, ready, ""}}, "5m10s ready"},
		"a missing image": {two, []change{{0, web, "", pod(0, noImage)}, {20, db, ready, ""}}, "2m3s failed"},
	} {
		t.Run(name, func(t *testing.T) { assert.Equal(t, c.wanted, playRun(t, c.objects, c.changes)) })
	}
}

func TestFailFastWaitsForAHook(t *testing.T) {
	crashes := event{pods: pod(3, backOff)}
	policy := Policy{Stuck: FailIfStuck}
	checkScenes(t, map[string]scene{
		"it runs": {answer: deployment(1, 0), policy: policy, activity: Activity{IsBusy: true}, events: []event{crashes}, wanted: "5m0s failed"},
		"it has ended": {
			answer: deployment(1, 0), policy: policy, wanted: "53s failed",
			events: []event{{at: 20 * time.Second, pods: crashes.pods, input: HooksDone{}}, {at: 50 * time.Second, pods: pod(4, backOff)}},
		},
	})
}

func TestWarningNamesTheFirstLimit(t *testing.T) {
	withDeadline := func(seconds string) string {
		return strings.Replace(deployment(1, 0), "spec: {", "spec: {progressDeadlineSeconds: "+seconds+", ", 1)
	}
	afterRollout := strings.Replace(withDeadline("120"), "conditions: [", `conditions: [{type: Progressing, reason: NewReplicaSetAvailable}, `, 1)
	for wanted, s := range map[string]scene{
		"its progressDeadlineSeconds of 2m0s": {answer: withDeadline("120")},
		"the timeout of 5m0s":                 {answer: withDeadline("600")},
		"the timeout of 5m0s.":                {answer: afterRollout},
		"the default limit of 3m20s":          {answer: withDeadline("600"), policy: withDefaults()},
		"the --run-timeout of 1m0s":           {answer: withDeadline("120"), change: func(p *Policy, _ *plan.Object) { p.RunTimeout = time.Minute }},
		"its activeDeadlineSeconds of 4m0s":   {answer: strings.Replace(job(""), "status:", "spec: {activeDeadlineSeconds: 240}, status:", 1)},
	} {
		s.policy.Stuck = WarnIfStuck
		s.events = []event{{pods: waitsFor("ErrImageNeverPull")}}
		assert.Contains(t, s.play(t).reasons[0]+".", "the run only waits for "+wanted)
	}
}
