package debug

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Parameters of packages/logs.
const (
	afterParameter = "after"
	sinceParameter = "since"
	lastParameter  = "last"
	waitParameter  = "wait"
)

// maxWait limits how long a query may wait for a new log line.
const maxWait = 30 * time.Second

// serveLogs returns the log lines of one application, even after it was removed.
func (s server) serveLogs(ctx context.Context, q question) (any, error) {
	j := s.Journal()
	if j == nil {
		return nil, &statusError{http.StatusConflict, "this controller doesn't store log lines: read its own log instead"}
	}
	query, wait, err := ReadLogQuery(q.more)
	if err != nil {
		return nil, &statusError{http.StatusBadRequest, err.Error()}
	}
	page := j.Read(q.name, query)
	_, held := s.Instance(q.name)
	if !held && !page.Known {
		return nil, s.notFound(q.name)
	}
	if wait > 0 && len(page.Lines) == 0 {
		ctx, cancel := context.WithTimeout(ctx, wait)
		defer cancel()
		page = j.Follow(ctx, q.name, query)
	}
	logs := MaskLogs(s, q.name, page) // the log is always masked
	logs.Journal = j.ID()
	return logs, nil
}

// ReadLogQuery parses the parameters that Client.Logs sends.
func ReadLogQuery(values url.Values) (q journal.Query, wait time.Duration, err error) {
	for _, p := range []struct {
		name string
		read func(text string) error
	}{
		{afterParameter, func(text string) (err error) { q.After, err = strconv.ParseUint(text, 10, 64); return err }},
		{lastParameter, func(text string) (err error) { q.Last, err = strconv.Atoi(text); return err }},
		{sinceParameter, func(text string) (err error) { q.Since, err = time.Parse(time.RFC3339, text); return err }},
		{waitParameter, func(text string) (err error) { wait, err = time.ParseDuration(text); return err }},
	} {
		text := values.Get(p.name)
		if text != "" {
			if err := p.read(text); err != nil {
				return q, 0, fmt.Errorf("%s: invalid value %q", p.name, text)
			}
		}
	}
	return q, min(wait, maxWait), nil
}

// MaskLogs returns log lines of an application without its secrets.
func MaskLogs(p Provider, name string, page journal.Page) *report.Logs {
	return maskFor(p, name, false).maskLines(page)
}

// maskLines masks log lines again, because a secret may have become known after a line was
// written.
func (m masking) maskLines(page journal.Page) *report.Logs {
	logs := &report.Logs{Items: []report.LogLine{}, Next: page.Next, Missed: page.Missed}
	for _, l := range page.Lines {
		shown := report.LogLine{
			Time:    l.Time.UTC().Format(time.RFC3339),
			Source:  "controller",
			Level:   l.Level.String(),
			Message: m.maskText(l.Message),
		}
		for _, f := range l.Fields {
			shown.Fields = append(shown.Fields, report.LogField{Key: f.Key, Value: m.maskText(f.Value)})
		}
		logs.Items = append(logs.Items, hookLine(shown))
	}
	return logs
}

// hookLine turns the log entry of a hook's output into a line whose source is the hook.
func hookLine(l report.LogLine) report.LogLine {
	if l.Message != HookOutput {
		return l
	}
	take := func(key string) (value string) {
		l.Fields = slice.Filter(l.Fields, func(f report.LogField) bool {
			if f.Key == key {
				value = f.Value
			}
			return f.Key != key
		})
		return value
	}
	l.Source = take("hook")
	l.Message = take("line")
	return l
}

// HookOutput is the message of log entries with the output of a hook. Their attributes are
// hook, stream and line.
const HookOutput = "hook output"

// Logs returns the log lines of an application. With wait, the call returns at the first
// new line, or with no lines after that time.
func (c Client) Logs(ctx context.Context, name string, q journal.Query, wait time.Duration) (*report.Logs, error) {
	query := url.Values{}
	if q.After > 0 {
		query.Set(afterParameter, strconv.FormatUint(q.After, 10))
	}
	if !q.Since.IsZero() {
		query.Set(sinceParameter, q.Since.UTC().Format(time.RFC3339))
	}
	if q.Last > 0 {
		query.Set(lastParameter, strconv.Itoa(q.Last))
	}
	if wait > 0 {
		query.Set(waitParameter, wait.String())
	}
	return decodeAnswer[report.Logs](c.send(ctx, "packages/logs/"+url.PathEscape(name), query))
}
