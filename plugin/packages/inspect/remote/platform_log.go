package remote

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// logPause is the time between two reads of a log that is followed.
const logPause = 2 * time.Second

// rawLine is a line of Deckhouse's log that isn't masked yet.
type rawLine struct {
	at   time.Time
	text []byte
}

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
	text, err := p.ReadLog(ctx, after)
	if err != nil {
		return answer{}, &notRunError{err}
	}
	lines, last := selectLines(text, q.name, after)
	if query.Last > 0 {
		lines = lines[max(len(lines)-query.Last, 0):]
	}
	found := &report.Logs{Items: []report.LogLine{}, Journal: string(Deckhouse)}
	if !last.IsZero() {
		found.Next = uint64(last.UnixNano()) //nolint:gosec // it is after 1970
	}
	if len(lines) > 0 || wait == 0 {
		held, err := p.all(ctx)
		if err != nil {
			return answer{}, err
		}
		if _, known := held.apps[q.name]; !known { // its secrets are unknown too
			return newRefusal(http.StatusNotFound, debug.Unknown(q.name, held.names())), nil
		}
		if found.Items, err = maskLines(lines, held.secrets); err != nil {
			return answer{}, err
		}
	}
	body, err := json.Marshal(found)
	return answer{http.StatusOK, body}, err
}

// selectLines returns the lines after a time that name an application, and the time of the log's last line.
func selectLines(log []byte, name string, after time.Time) (lines []rawLine, last time.Time) {
	whole := regexp.MustCompile(`(^|[^a-z0-9-]|\\[nt])` + regexp.QuoteMeta(name) + `($|[^a-z0-9-])`)
	last = after
	for line := range bytes.Lines(log) {
		stamp, text, _ := bytes.Cut(bytes.TrimRight(line, "\r\n"), []byte(" "))
		at, err := time.Parse(time.RFC3339Nano, string(stamp))
		if err != nil || !at.After(after) {
			continue
		}
		if at.After(last) {
			last = at
		}
		if bytes.Contains(text, []byte(name)) && whole.Match(text) {
			lines = append(lines, rawLine{at, text})
		}
	}
	return lines, last
}

// maskLines converts lines. Besides the given secrets, it hides the values of keys that look like
// secrets in any line, because a line may be older than the current settings.
func maskLines(lines []rawLine, secrets []map[string]any) ([]report.LogLine, error) {
	records := make([]map[string]any, len(lines))
	var named []any
	for i, l := range lines {
		var err error
		if records[i], err = object.DecodeJSON(l.text); err != nil {
			records[i] = map[string]any{"msg": string(l.text)}
		}
		named = append(named, mask.FindByName(records[i])...)
	}
	scrub := mask.Default().Scrubber(append(slices.Clone(secrets), mask.AsSecret(named...))...)
	out := make([]report.LogLine, len(lines))
	for i, record := range records {
		out[i] = report.LogLine{Time: lines[i].at.UTC().Format(time.RFC3339), Source: "controller"}
		for _, key := range slices.Sorted(maps.Keys(record)) {
			text, isText := record[key].(string)
			if !isText { // strings are masked before JSON escapes them, and numbers afterwards
				data, err := object.EncodeJSON(cleanValue(record[key], scrub))
				if err != nil {
					return nil, err
				}
				text = string(bytes.TrimSpace(data))
			}
			switch text = scrub(text); key {
			case "time":
			case "level":
				out[i].Level = strings.ToUpper(text)
			case "msg":
				out[i].Message = text
			default:
				out[i].Fields = append(out[i].Fields, report.LogField{Key: scrub(key), Value: text})
			}
		}
	}
	return out, nil
}
