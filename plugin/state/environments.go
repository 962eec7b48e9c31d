package state

import (
	"maps"
	"slices"
)

// maxEarlierRuns limits the size of AnnotationLastRun.
const maxEarlierRuns = 30

// Environments returns the sorted environments that share the record.
func (r *Record) Environments() []string {
	var all []string
	for _, e := range r.Entries {
		all = append(all, e.Environments...)
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// KnownEnvironments is like Environments, but includes those that have a run and no objects.
func (r *Record) KnownEnvironments() []string {
	known := map[string]bool{r.LastRun.Environment: true}
	for _, run := range r.LastRun.Earlier {
		known[run.Environment] = true
	}
	for _, name := range r.Environments() {
		known[name] = true
	}
	delete(known, "")
	return slices.Sorted(maps.Keys(known))
}

// WithLastRunOf returns the record with the last run of an environment, or of any if it is "". That
// skips a successful RecordOnly run. LastRun is zero if the run is unknown, and Metadata is zero if
// it may be that of another run.
func (r *Record) WithLastRunOf(environment string) *Record {
	isShared := environment != "" && slices.ContainsFunc(r.KnownEnvironments(), func(name string) bool { return name != environment })
	out := *r
	out.LastRun = Run{}
	for _, run := range r.LastRun.listLatest() {
		if !isShared || run.Environment == environment {
			out.LastRun = run
		}
	}
	if isShared || r.LastRun.RecordOnly && !out.LastRun.RecordOnly {
		out.Metadata = Metadata{}
	}
	return &out
}

// listLatest returns the last run of each environment, the oldest first.
func (r Run) listLatest() []Run {
	runs := slices.Clone(r.Earlier)
	var previous Run
	for _, run := range runs {
		if run.Environment == r.Environment || run.Environment == "" || r.Environment == "" {
			previous = run
		}
	}
	if r.Time.IsZero() || r.RecordOnly && r.Result == ResultDone && (previous.Result == ResultDone || previous.Result == ResultPartial) {
		return runs
	}
	return append(slices.DeleteFunc(runs, func(run Run) bool { return run.Environment == r.Environment }), r)
}

// keepFor returns the value of Earlier for the run that follows r.
func (r Run) keepFor(next Origin) []Run {
	var kept []Run
	for _, run := range r.listLatest() {
		if run.Environment == next.Environment && !next.RecordOnly {
			continue
		}
		if run.Result == ResultRunning { // it was killed, since the next run has the lock
			run.Result = ResultInterrupted
		}
		run.Overrides = nil
		kept = append(kept, Run{User: run.User, Operation: run.Operation, Time: run.Time, Result: run.Result, Origin: run.Origin})
	}
	return kept[max(len(kept)-maxEarlierRuns, 0):]
}
