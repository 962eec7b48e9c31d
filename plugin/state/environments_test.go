package state

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestLastRunOfAnEnvironment(t *testing.T) {
	run := func(environment string, revision int, result string) Run {
		return Run{Time: time.Unix(1, 0), Result: result, Origin: Origin{Environment: environment, Revision: revision, RecordOnly: revision == 0}}
	}
	staging, shared := run("staging", 1, ResultDone), []string{"prod", "staging"}
	tests := map[string]struct {
		environments []string
		runs         []Run
		asked        string
		revision     int
		result       string
	}{
		"another one has failed":  {shared, []Run{staging, run("prod", 2, ResultDone), run("prod", 3, ResultFailed)}, "staging", 1, ResultDone},
		"without an environment":  {shared, []Run{staging, run("prod", 2, ResultFailed)}, "", 2, ResultFailed},
		"not applied":             {[]string{"staging"}, []Run{staging}, "prod", 0, ""},
		"older version, shared":   {shared, []Run{run("", 4, ResultFailed)}, "staging", 0, ""},
		"older version, alone":    {[]string{"staging"}, []Run{run("", 4, ResultDone)}, "staging", 4, ResultDone},
		"killed":                  {shared, []Run{run("staging", 1, ResultRunning), run("prod", 2, ResultDone)}, "staging", 1, ResultInterrupted},
		"only the record, twice":  {shared, []Run{staging, run("staging", 0, ResultDone), run("", 0, ResultDone)}, "", 1, ResultDone},
		"only the record, failed": {shared, []Run{staging, run("staging", 0, ResultFailed)}, "staging", 0, ResultFailed},
		"success after a failure": {shared, []Run{run("staging", 1, ResultFailed), run("staging", 0, ResultDone)}, "staging", 0, ResultDone},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			rec := &Record{Entries: []Entry{{Environments: tt.environments}}}
			for _, next := range tt.runs {
				next.Earlier = rec.LastRun.keepFor(next.Origin)
				rec.LastRun = next
			}
			got := rec.WithLastRunOf(tt.asked).LastRun
			assert.Equal(t, tt.revision, got.Revision)
			assert.Equal(t, tt.result, got.Result)
		})
	}
}

func TestLastRunHasNoCommitOfAnotherEnvironment(t *testing.T) {
	rec := &Record{Entries: []Entry{{Environments: []string{"prod"}}}, Metadata: Metadata{GitCommitHash: "abc"}}
	assert.Equal(t, "abc", rec.WithLastRunOf("prod").GitCommitHash)
	assert.Empty(t, rec.WithLastRunOf("staging").GitCommitHash)
}
