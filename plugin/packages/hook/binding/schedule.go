package binding

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

func (p *parser) schedule(value *yamlio.Node, at string) Schedule {
	s := Schedule{Name: string(OnSchedule), Queue: MainQueue}
	p.names[at] = p.textAt(value, "name")
	given := false
	fields := []yamlio.Field{
		{Key: "name", Read: func(v *yamlio.Node, at string) { s.Name = orDefault(p.Text(v, at), s.Name) }},
		{Key: "crontab", Null: true, Read: func(v *yamlio.Node, at string) {
			given = true
			s.Crontab, s.Times = p.crontab(v, at)
		}},
		{Key: "allowFailure", Read: func(v *yamlio.Node, at string) { s.AllowFailure = p.Bool(v, at) }},
		{Key: "queue", Read: func(v *yamlio.Node, at string) { s.Queue = orDefault(p.Text(v, at), s.Queue) }},
		{Key: "group", Read: func(v *yamlio.Node, at string) { s.Group = p.Text(v, at) }},
		{Key: "includeSnapshotsFrom", Read: func(v *yamlio.Node, at string) { s.IncludeSnapshotsFrom = p.FilledTexts(v, at) }},
	}
	if p.Mapping(value, at, fields...) && !given {
		p.fail(yamlio.Join(at, "crontab"), "is missing")
	}
	return s
}

// textAt returns the text below nested mappings, or "" for other values.
func (p *parser) textAt(n *yamlio.Node, keys ...string) string {
	n = p.Lookup(n, keys...)
	if n == nil || !yamlio.IsText(n) {
		return ""
	}
	return n.Value
}

func orDefault(text, otherwise string) string {
	if text == "" {
		return otherwise
	}
	return text
}

func (p *parser) crontab(value *yamlio.Node, at string) (string, cron.Schedule) {
	text := p.Filled(value, at)
	if text == "" {
		return "", nil
	}
	times, err := ParseCrontab(text)
	if err != nil {
		p.fail(at, "%v", err)
	}
	return text, times
}

// ParseCrontab parses a crontab. It accepts five fields (minute, hour, day of month, month, day
// of week), or six with the seconds first. It also accepts @yearly, @annually, @monthly,
// @weekly, @daily, @midnight, @hourly, and "@every DURATION" with at least one second. A prefix
// CRON_TZ=ZONE or TZ=ZONE sets the time zone.
func ParseCrontab(text string) (cron.Schedule, error) {
	zone, rest, err := cutZone(strings.TrimSpace(text))
	if err != nil {
		return nil, fmt.Errorf("crontab %q: %w", text, err)
	}
	if every, ok := strings.CutPrefix(rest, "@every"); ok {
		if err := checkEvery(strings.TrimSpace(every)); err != nil {
			return nil, fmt.Errorf("crontab %q: %w", text, err)
		}
	}
	parser := cron.NewParser(cron.SecondOptional | cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow | cron.Descriptor)
	times, err := parser.Parse(zone + rest)
	if err != nil {
		return nil, fmt.Errorf("crontab %q: %w", text, err)
	}
	// The start date is arbitrary. Next searches five years ahead, so it finds February 29 too.
	if times.Next(time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC)).IsZero() {
		return nil, fmt.Errorf("crontab %q: this date never occurs", text)
	}
	return times, nil
}

// cutZone checks and cuts off the time zone at the beginning of a crontab. The parser of
// package cron panics if nothing follows the zone.
func cutZone(text string) (zone, rest string, err error) {
	name, ok := strings.CutPrefix(strings.TrimPrefix(text, "CRON_"), "TZ=")
	if !ok {
		return "", text, nil
	}
	name, rest, _ = strings.Cut(name, " ")
	rest = strings.TrimSpace(rest)
	if rest == "" {
		return "", "", errors.New("the schedule is missing after the time zone")
	}
	if name == "" {
		return "", "", errors.New("the time zone is empty")
	}
	if _, err := time.LoadLocation(name); err != nil {
		return "", "", fmt.Errorf("unknown time zone %q", name)
	}
	return "CRON_TZ=" + name + " ", rest, nil
}

func checkEvery(text string) error {
	every, err := time.ParseDuration(text)
	switch {
	case err != nil:
		return fmt.Errorf("wanted a duration such as 30s after @every, found %q", text)
	case every < time.Second:
		return errors.New("wanted at least 1s after @every")
	}
	return nil
}

func (p *parser) settings(value *yamlio.Node, at string) Settings {
	s := Settings{Burst: 1}
	fields := []yamlio.Field{
		{Key: "executionMinInterval", Read: func(v *yamlio.Node, at string) { s.MinInterval = p.duration(v, at) }},
		{Key: "executionBurst", Read: func(v *yamlio.Node, at string) { s.Burst = p.burst(v, at) }},
	}
	if p.batch {
		fields = append(fields, yamlio.Field{Key: "EnableSchedulesOnStartup", Read: func(_ *yamlio.Node, at string) {
			p.warn(at, "has no effect in an application package")
		}})
	}
	p.Mapping(value, at, fields...)
	return s
}

// burst parses a number of runs. The SDK writes 0 if the number isn't set.
func (p *parser) burst(value *yamlio.Node, at string) int64 {
	if p.batch && p.Value(value, at) == int64(0) {
		return 1
	}
	return p.Integer(value, at, 1, 1<<31)
}

// duration parses a duration such as "30s". Batch binaries may also print nanoseconds, as Go
// encodes a time.Duration.
func (p *parser) duration(value *yamlio.Node, at string) time.Duration {
	_, isInteger := p.Value(value, at).(int64)
	if isInteger && p.batch {
		return time.Duration(p.Integer(value, at, 0, 1<<62))
	}
	text := p.Filled(value, at)
	if text == "" {
		return 0
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		p.fail(at, "wanted a duration such as 30s or 5m, found %q", text)
		return 0
	}
	return d
}
