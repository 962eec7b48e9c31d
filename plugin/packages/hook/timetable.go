package hook

import (
	"slices"
	"time"
)

// Timetable computes when the hooks of a set are due: at the times of their schedules, and when
// a kubernetes binding repeats its synchronization (resynchronizationPeriod).
//
// A Timetable belongs to one set. It has no clock, and only one goroutine may use it.
type Timetable struct {
	rows []row
	last time.Time // latest time passed to NewTimetable or Due
}

// row is one crontab or period.
type row struct {
	hook    *Hook
	trigger Trigger
	after   func(time.Time) time.Time
	due     time.Time
}

// NewTimetable returns the timetable of a set. Periods start at now.
func NewTimetable(set *Set, now time.Time) *Timetable {
	t := &Timetable{last: now}
	for _, h := range slices.Concat(set.Hooks, set.Ready) {
		for _, s := range h.Config.Schedules {
			t.rows = append(t.rows, row{hook: h, trigger: Scheduled(s.Name), after: s.Times.Next})
		}
		for _, k := range h.Config.Kubernetes {
			if k.Resynchronization > 0 {
				after := func(t time.Time) time.Time { return t.Add(k.Resynchronization) }
				t.rows = append(t.rows, row{hook: h, trigger: Synchronized(k.Name), after: after})
			}
		}
	}
	t.plan(now)
	return t
}

// plan sets the next time of every row, counted from now.
func (t *Timetable) plan(now time.Time) {
	for i := range t.rows {
		t.rows[i].due = t.rows[i].after(now)
	}
}

// Next returns the time when the next hook is due. ok is false if no hook is ever due.
func (t *Timetable) Next() (due time.Time, ok bool) {
	for _, r := range t.rows {
		if !ok || r.due.Before(due) {
			due = r.due
			ok = true
		}
	}
	return due, ok
}

// Due returns the runs that are due at now, sorted by time, and plans the next ones. If several
// times of a row have passed, for example while the machine slept, Due returns one run for
// them. If the clock was set back, all rows are planned again.
func (t *Timetable) Due(now time.Time) []Pending {
	if now.Before(t.last) {
		t.plan(now)
	}
	t.last = now
	var due []row
	for i, r := range t.rows {
		if r.due.After(now) {
			continue
		}
		due = append(due, r)
		t.rows[i].due = r.after(now)
	}
	slices.SortStableFunc(due, func(a, b row) int { return a.due.Compare(b.due) })
	var runs []Pending
	for _, r := range due {
		same := func(p Pending) bool { return p.Hook == r.hook && p.Triggers[0] == r.trigger }
		if !slices.ContainsFunc(runs, same) {
			runs = append(runs, Pending{Hook: r.hook, Triggers: []Trigger{r.trigger}})
		}
	}
	return runs
}
