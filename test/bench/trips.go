package main

import (
	"slices"
	"time"
)

// countTrips returns the longest chain of requests in which each arrives after the answer to the one before. A
// watch answers after the delay of the link. Renewals of locks don't count.
func countTrips(all []request, delay time.Duration) int {
	all = slices.DeleteFunc(slices.Clone(all), func(r request) bool { return r.Resource == "leases" && r.Verb == "update" })
	slices.SortFunc(all, func(a, b request) int { return a.Time.Compare(b.Time) })
	var ends []time.Time // the earliest end of a chain of each length
	for _, r := range all {
		end := r.Time.Add(time.Duration(r.Millis * float64(time.Millisecond)))
		if r.Verb == "watch" || r.Millis == 0 {
			end = r.Time.Add(delay)
		}
		before := slices.IndexFunc(ends, r.Time.Before)
		if before < 0 {
			ends = append(ends, end)
		} else if end.Before(ends[before]) {
			ends[before] = end
		}
	}
	return len(ends)
}
