package record

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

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
	printertest.GoldenPlainAndColored(t, "history", func(o printers.Options) error { return h.Print(o, false) })
	printertest.GoldenOnTerminals(t, "history", func(o printers.Options) error { return h.Print(o, false) })
	printertest.Golden(t, "revision", []byte(strings.Join(h.Revisions[1].Describe(), "\n")+"\n"))
	assert.NotContains(t, structured(t, "json", h), "only for a rollback")
	assert.Contains(t, structured(t, "json", NewHistory(nil)), `"revisions": []`)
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
