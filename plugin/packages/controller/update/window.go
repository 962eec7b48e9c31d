package update

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// NextStart returns the first time from now on that is in a window. It is zero if no window ever
// opens.
func NextStart(windows []api.UpdateWindow, now time.Time) time.Time {
	if len(windows) == 0 {
		return now
	}
	var first time.Time
	for ahead := range 8 {
		day := now.UTC().Truncate(24*time.Hour).AddDate(0, 0, ahead)
		for _, w := range windows {
			from := day.Add(timeOfDay(w.From))
			to := day.Add(timeOfDay(w.To))
			if from.Before(now) {
				from = now
			}
			onDay := len(w.Days) == 0 || slices.Contains(w.Days, day.Format("Mon"))
			if onDay && from.Before(to) && (first.IsZero() || from.Before(first)) {
				first = from
			}
		}
	}
	return first
}

func timeOfDay(text string) time.Duration {
	t, _ := time.Parse("15:04", text) // the schema of Applications checks the format
	return time.Duration(t.Hour())*time.Hour + time.Duration(t.Minute())*time.Minute
}

// Warnings names the parts of spec.update that have no effect. The policy may be nil.
func Warnings(p *api.UpdatePolicy) []string {
	if p == nil {
		return nil
	}
	var out []string
	if p.BlockOnAlerts != nil && p.BlockOnAlerts.Enabled {
		out = append(out, "spec.update.blockOnAlerts has no effect: the controller doesn't read alerts")
	}
	if len(p.Windows) > 0 && !p.Automatic() {
		out = append(out, "spec.update.windows has no effect in Manual mode")
	}
	for i, w := range p.Windows {
		if timeOfDay(w.From) >= timeOfDay(w.To) {
			out = append(out, fmt.Sprintf("spec.update.windows[%d] never opens: use two windows for a period that spans midnight", i))
		}
	}
	return out
}
