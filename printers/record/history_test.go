package record

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/printertest"
)

func sampleRevisions() []Revision {
	charts := []history.Chart{{Release: "web", Name: "shop", Version: "1.1.0", AppVersion: "7"}}
	return []Revision{
		NewRevision("shop", history.Revision{
			Number: 3, Time: *printertest.MinutesAgo(2), Result: history.Done, Operation: "rollback", RollbackTo: 1, User: "admin", Counts: history.Counts{Updated: 3},
		}),
		NewRevision("shop", history.Revision{
			Number: 2, Time: *printertest.MinutesAgo(12), Result: history.Failed, Operation: "apply", User: "ci-prod", Commit: "3f9a1c2d00", Uncommitted: true,
			Message: "lower\n\x1b[2Jthe timeout", JobURL: "https://ci.example/jobs/7", Environment: "prod", Charts: charts,
			Counts:   history.Counts{Created: 1, Updated: 3, Deleted: 1, Failed: 1},
			Drift:    []history.Drift{{Object: "Deployment.apps shop/web", Path: "spec.replicas", Managers: []string{"kubectl"}}, {Object: "Service shop/web"}},
			Settings: history.Settings{Rules: "only for a rollback"},
		}),
		NewRevision("shop", history.Revision{Number: 1, Time: time.Time{}, Result: history.Done, Imported: history.FromRecord, Counts: history.Counts{Created: 7}}),
	}
}

func TestHistory(t *testing.T) {
	h := NewHistory(sampleRevisions())
	var changes []Change
	for _, r := range h.Revisions {
		changes = append(changes, Change{Revision: r})
	}
	printList := func(o printers.Options) error { return PrintRevisions(o, changes, false) }
	printertest.GoldenPlainAndColored(t, "history", printList)
	printertest.GoldenOnTerminals(t, "history", printList)
	printertest.Golden(t, "revision", []byte(strings.Join(h.Revisions[1].Describe(), "\n")+"\n"))
	assert.NotContains(t, structured(t, "json", h), "only for a rollback")
	assert.Contains(t, structured(t, "json", NewHistory(nil)), `"revisions": []`)
}

func TestRowsOfAPipelineDifferByTheirTags(t *testing.T) {
	newChange := func(number int, chart, message string, images ...string) Change {
		return Change{Images: images, Revision: NewRevision("shop", history.Revision{
			Number: number, Time: *printertest.MinutesAgo(9), Result: history.Done, Operation: "apply", Message: message,
			User: "system:serviceaccount:ci:deployer", Environment: "prod", Counts: history.Counts{Updated: 12},
			Charts: []history.Chart{{Name: "shop", Version: chart}},
		})}
	}
	changes := []Change{
		newChange(4, "2.0", "hotfix", "r.example/web:"+strings.Repeat("91ae", 10)),
		newChange(3, "2.0", "", "r.example/api:1.4.2", "r.example:5000/web:1.4.2"),
		newChange(2, "1.0", "raise the timeout of the checkout, because the bank is slow"),
		newChange(1, "1.0", "", "r.example/web:1.4.0"),
	}
	printertest.GoldenOnTerminals(t, "history-tags", func(o printers.Options) error { return PrintRevisions(o, changes, true) })
}

func TestStatusDoesntShowACommitThatWasRolledBack(t *testing.T) {
	run := facts.LastRun{Result: history.Done, Commit: "3f9a1c2d00", Uncommitted: true}
	assert.Equal(t, "3f9a1c2+", formatLiveCommit(&run, "+"))
	run.Result = history.RolledBack
	assert.Empty(t, formatLiveCommit(&run, "+"))
}

func TestTimeline(t *testing.T) {
	revisions := sampleRevisions()
	api := revisions[1]
	api.Manifest = "api"
	runs := [][]Change{
		{{Revision: revisions[0], Images: []string{"registry.example/shop/web:1"}}},
		{{Revision: api, Images: []string{"api@sha256:" + strings.Repeat("ab", 32)}}, {Revision: revisions[1]}},
	}
	printertest.GoldenPlainAndColored(t, "timeline", func(o printers.Options) error { return PrintTimeline(o, runs) })
}
