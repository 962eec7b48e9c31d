package remote

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// logPause is the time between two reads of a log that is followed.
const logPause = 2 * time.Second

// logs returns the lines of Deckhouse's log that name an application. The number of a line is its
// time in nanoseconds, so it stays valid when the leader changes.
func (p Platform) logs(ctx context.Context, q question) (answer, error) {
	query, wait, err := debug.ReadLogQuery(q.more)
	if err != nil {
		return answer{}, err
	}
	after := query.Since
	if query.After > 0 {
		after = time.Unix(0, int64(query.After)) //nolint:gosec // it was a time
	}
	select {
	case <-time.After(min(wait, logPause)):
	case <-ctx.Done():
		return answer{}, ctx.Err()
	}
	var refusal *answer
	readSecrets := sync.OnceValues(func() ([]map[string]any, error) {
		held, err := p.listAll(ctx)
		if err != nil {
			return nil, err
		}
		if _, known := held.apps[q.name]; !known { // its secrets are unknown too
			refusal = new(newRefusal(http.StatusNotFound, debug.Unknown(q.name, held.names())))
			return nil, podlog.ErrWithheld
		}
		return held.secrets, nil
	})
	records, last, err := p.ReadLog(ctx, podlog.ControllerLog{
		After:       after,
		Last:        query.Last,
		ReadSecrets: readSecrets,
		Masker:      p.Masker,
		Pattern:     regexp.MustCompile(`(^|[^a-z0-9-]|\\[nt])` + regexp.QuoteMeta(q.name) + `($|[^a-z0-9-])`),
	})
	if err == nil && wait == 0 { // a wrong name must not look like an empty log
		_, err = readSecrets()
	}
	if refusal != nil {
		return *refusal, nil
	} else if err != nil {
		return answer{}, &notRunError{err}
	}
	body, err := json.Marshal(convertRecords(records, last))
	return answer{http.StatusOK, body}, err
}

func convertRecords(records []podlog.Record, last time.Time) *report.Logs {
	logs := &report.Logs{Items: []report.LogLine{}, Journal: string(Deckhouse)}
	if !last.IsZero() {
		logs.Next = uint64(last.UnixNano()) //nolint:gosec // it is after 1970
	}
	for _, r := range records {
		line := report.LogLine{
			Time:    r.Time.UTC().Format(time.RFC3339),
			Source:  "controller",
			Level:   strings.ToUpper(r.Fields["level"]),
			Message: r.Fields["msg"],
		}
		for _, key := range slices.Sorted(maps.Keys(r.Fields)) {
			if key != "time" && key != "level" && key != "msg" {
				line.Fields = append(line.Fields, report.LogField{Key: key, Value: r.Fields[key]})
			}
		}
		logs.Items = append(logs.Items, line)
	}
	return logs
}
