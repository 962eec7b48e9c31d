package hookstate

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// play performs steps on two reconciled hooks with the same bindings. A step such as "a.pods event
// fails" names a binding, an action and its result.
func play(t *testing.T, steps string) *States {
	t.Helper()
	config := binding.Config{
		Orders:     map[binding.Type]int64{binding.AfterHelm: 1},
		Schedules:  []binding.Schedule{{Name: "night"}},
		Kubernetes: []binding.Kubernetes{{Name: "pods"}, {Name: "optional", AllowFailure: true}},
	}
	set := &hook.Set{Hooks: []*hook.Hook{{ID: "a", Config: config}, {ID: "b", Config: config}}}
	s := New(set)
	s.EndReconciliation()
	actions := map[string]func(){
		"settings":  s.ChangeSettings,
		"begin":     s.BeginReconciliation,
		"apply":     s.BeginApply,
		"changed":   func() { s.EndApply(true) },
		"unchanged": func() { s.EndApply(false) },
		"end":       s.EndReconciliation,
		"stop":      s.Stop,
		"reset":     s.Reset,
	}
	results := map[string]Result{"fails": {Error: "exit code 1"}, "panics": {Panic: "panic: nil map"}}
	for i, step := range strings.Split(steps, ", ") {
		if do, ok := actions[step]; ok {
			do()
			continue
		}
		words := strings.Fields(strings.Replace(step, ".", " ", 1))
		h := set.Find(words[0])
		trigger, err := h.Named(words[1])
		require.NoError(t, err)
		result := results[words[3]]
		result.Number = i + 1
		if words[2] == "filter" {
			s.SetFilterError(h, trigger.Name, result.Error)
			continue
		}
		s.BeginRun(hook.Pending{Hook: h, Triggers: []hook.Trigger{trigger}}, words[2] == "event").End(result)
	}
	return s
}

func TestHooksProcessedIsComputed(t *testing.T) {
	const failedEvent = "False EventHookFailed"
	const pending = "Unknown HooksPending"
	for steps, want := range map[string]string{
		"a.pods event fails, a.pods event works":                "True",
		"a.pods event fails, b.pods event works":                failedEvent,
		"a.pods event fails, a.night event works":               failedEvent,
		"a.pods event fails, a.pods run works, apply, end":      failedEvent,
		"a.pods event fails, settings, a.pods run works, end":   pending,
		"a.pods event fails, settings, a.pods event fails":      pending,
		"a.pods event fails, settings, end, a.pods event fails": failedEvent,
		"a.pods event fails, settings, a.pods event works":      "True",
		"a.pods event fails, b.afterHelm run fails":             "False HookFailed",
		"a.pods event fails, stop":                              "",
		"a.pods event fails, stop, begin":                       failedEvent,
		"a.pods event fails, stop, reset, begin, apply":         "True",
		"a.pods filter fails, settings, end":                    "False FilterFailed",
		"a.pods filter fails, a.pods filter works":              "True",
		"a.pods run fails, a.pods event works":                  "False SyncHookFailed",
		"a.optional event fails, a.optional filter fails":       "True",
		"a.pods event panics":                                   "True",
		"changed, a.afterHelm run works":                        pending,
		"changed, begin, apply, unchanged":                      pending,
		"changed, end":                                          "True",
		"unchanged":                                             "True",
		"stop, begin, apply, unchanged":                         "Unknown NotAsked",
		"changed, a.afterHelm run fails, apply, unchanged":      "False HookFailed",
	} {
		got := ""
		for _, c := range play(t, steps).Conditions() {
			got += strings.TrimSpace(string(c.Status) + " " + c.Reason)
		}
		assert.Equal(t, want, got, steps)
	}
}

func TestPanicsAndAllowedFailuresAreWarnings(t *testing.T) {
	for steps, want := range map[string]int{
		"a.pods event panics, a.pods run works":    1,
		"a.pods event panics, a.pods event works":  0,
		"a.optional filter fails":                  1,
		"a.night event fails":                      0,
		"a.night event fails, a.night event fails": 1,
	} {
		assert.Len(t, play(t, steps).Warnings(), want, steps)
	}
}

func TestReportNamesTheFailedRun(t *testing.T) {
	want := report.HookState{Hook: "a", Binding: "pods", State: report.HookFailed, Error: "exit code 1", Run: 1, Took: "0s"}
	assert.Contains(t, play(t, "a.pods event fails, a.pods run works").Report(), want)
}

func TestReadinessNeedsAllAnswers(t *testing.T) {
	answer := func(text string) outcome { return outcome{Result: Result{Number: 1, Error: text}} }
	for _, c := range []struct {
		a, b outcome
		want string
	}{
		{answer(""), outcome{}, "Unknown the readiness hooks have not run yet"},
		{outcome{}, answer("not up"), "False not up"},
		{answer("not in"), answer("not up"), "False not in\nnot up"},
		{answer(""), answer("no"), "False no"},
		{answer(""), answer(""), "True "},
	} {
		got := judgeAnswers(map[string]outcome{"a": c.a, "b": c.b})
		assert.Equal(t, c.want, string(got.Status)+" "+got.Message)
	}
}
