package state

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// MovedError is returned if another user has written the record since the run read it. Nothing was
// overwritten.
type MovedError struct {
	Manifest string
	// ConfigMap is the changed part of the record.
	ConfigMap       string
	RecordNamespace RecordNamespace
	// Deleted says that the ConfigMap was deleted.
	Deleted bool
	// By names the run or the field manager that wrote it; empty if unknown.
	By string
	// At is the time of the write, by the clock of the server or the writer; zero if unknown.
	At time.Time
}

// Error says what happened, who did it and what to do next.
func (e *MovedError) Error() string {
	what := "was changed"
	if e.Deleted {
		what = "was deleted"
	}
	text := fmt.Sprintf("the record of manifest %q (ConfigMap %s/%s) %s during this run",
		e.Manifest, e.RecordNamespace, e.ConfigMap, what)
	if e.By != "" {
		text += " by " + e.By
	}
	if !e.At.IsZero() {
		text += " at " + e.At.UTC().Format(time.RFC3339)
	}
	return text + "; nothing was overwritten: run the command again"
}

// movedError returns an error that names the last writer of a ConfigMap.
func (n RecordNamespace) movedError(manifest string, s *shard, now *unstructured.Unstructured) *MovedError {
	e := &MovedError{RecordNamespace: n, Manifest: manifest, ConfigMap: s.name}
	if now == nil {
		e.Deleted = true
		return e
	}
	run := lastRun(now)
	if run.Session != "" && (s.live == nil || lastRun(s.live).Session != run.Session) {
		e.By = run.who()
		e.At = run.Time
		return e
	}
	// It wasn't a run of this tool: the newest entry of managedFields is the best guess.
	for _, entry := range now.GetManagedFields() {
		if entry.Time != nil && entry.Time.After(e.At) {
			e.By = "field manager " + entry.Manager
			e.At = entry.Time.Time
		}
	}
	return e
}

// who names the user and the process of a run.
func (r Run) who() string {
	return Identity{User: r.User, Host: r.Host, PID: r.PID}.holder(r.Operation, r.Environment)
}
