package apply

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Outcome is the result for one object.
type Outcome string

// Outcomes of objects.
const (
	OutcomeUnchanged Outcome = "unchanged" // nothing was written
	OutcomeApplied   Outcome = "applied"   // written; see Ready
	OutcomeDeleted   Outcome = "deleted"   // deleted, and confirmed
	OutcomeKept      Outcome = "kept"      // a guard prevented the deletion
	OutcomeFailed    Outcome = "failed"
	OutcomeRefused   Outcome = "refused" // conflict, immutable field or guard
	OutcomeSkipped   Outcome = "skipped" // a dependency failed, or there was no time left
	OutcomeLeft      Outcome = "left"    // the run was interrupted first
)

// ObjectResult is the outcome of one object.
type ObjectResult struct {
	Manifest string     `json:"manifest,omitempty"`
	Ref      object.Ref `json:"ref"`
	// Op is the planned operation.
	Op      plan.Op `json:"op,omitempty"`
	Outcome Outcome `json:"outcome"`
	// Ready is set if the object was seen ready.
	Ready bool `json:"ready,omitempty"`
	// Written is set if the run changed the cluster, even if the object failed afterwards. A lost answer counts.
	Written bool `json:"written,omitempty"`
	// Unready is set if the object was written, or unchanged, and then didn't become ready.
	Unready bool `json:"unready,omitempty"`
	// Restart is that of wait.Report.
	Restart []string `json:"-"`
	// IsUndone is set if another user has overwritten the run's change of the Pod template.
	IsUndone bool `json:"-"`
	// IsRestored is set for a skipped object that the run had changed or deleted for a moment.
	IsRestored bool `json:"-"`
	// IsOutside is set for a workload outside the plan that has failed after a reload.
	IsOutside bool `json:"-"`
	// JobEnd is what the run has seen of a Job with a TTL.
	JobEnd readiness.JobEnd `json:"-"`
	// HasLog is set if the object failed, and the container in trouble has a log.
	HasLog bool `json:"-"`
	// BrokenSince is that of wait.Report.
	BrokenSince time.Time `json:"-"`
	// Reason explains every outcome except a plain success.
	Reason  string   `json:"reason,omitempty"`
	Details []string `json:"details,omitempty"`
	Notes   []string `json:"notes,omitempty"`
	// Elapsed is the time from the first attempt to the outcome.
	Elapsed time.Duration `json:"elapsed,omitempty"`
	// Err is the error behind Reason, for errors.As; may be nil.
	Err error `json:"-"`
}

// RunVerdict is the result of the whole run. It decides the exit code.
type RunVerdict string

// Verdicts, the worst first.
const (
	VerdictInterrupted RunVerdict = "interrupted"
	VerdictFailed      RunVerdict = "failed"
	VerdictRefused     RunVerdict = "refused"
	VerdictDone        RunVerdict = "done"
)

// Counts has the number of objects for each outcome.
type Counts struct {
	Created   int `json:"created"`
	Updated   int `json:"updated"` // includes adopted objects
	Replaced  int `json:"replaced"`
	Deleted   int `json:"deleted"`
	Unchanged int `json:"unchanged"`
	Kept      int `json:"kept"`
	Failed    int `json:"failed"`
	Refused   int `json:"refused"`
	Skipped   int `json:"skipped"`
	Left      int `json:"left"`
	// Adopted counts the updated objects whose values are unchanged.
	Adopted int `json:"adopted"`
}

// Result is the outcome of a run.
type Result struct {
	// Objects are in the order of the plan.
	Objects []ObjectResult `json:"objects"`
	Counts  Counts         `json:"counts"`
	Verdict RunVerdict     `json:"verdict"`
	// Gates are the failed gates.
	Gates []GateError `json:"-"`
	// Hooks are the objects that gates have written.
	Hooks []object.Ref `json:"-"`
	// Interrupted is set if the context ended the run. Left names the objects that it didn't
	// reach.
	Interrupted bool         `json:"interrupted,omitempty"`
	Left        []object.Ref `json:"left,omitempty"`
	// Unsaved are the manifests whose record couldn't be written at the end, see UnsavedError.
	Unsaved []string `json:"unsaved,omitempty"`
	// HasStarted is false if the run ended before it could write an object.
	HasStarted bool `json:"-"`
	// Succeeded tells for each manifest of the plan whether all of its objects and gates succeeded.
	Succeeded map[string]bool `json:"-"`
	// Held has lines about the steps that failed objects have held back, and about the way forward.
	Held []string `json:"-"`
	// TimedOut is set if Policy.Timeout ended the run.
	TimedOut bool `json:"timedOut,omitempty"`
	// Warnings are the texts of all Warning events, in order.
	Warnings []string      `json:"warnings,omitempty"`
	Elapsed  time.Duration `json:"elapsed"`
}

// count derives Counts, Left and Verdict from the objects.
func (r *Result) count() {
	for _, o := range r.Objects {
		r.Counts.add(o)
		if o.Outcome == OutcomeLeft {
			r.Left = append(r.Left, o.Ref)
		}
	}
	switch {
	case r.Interrupted:
		r.Verdict = VerdictInterrupted
	case r.Counts.Failed > 0 || len(r.Gates) > 0 || r.TimedOut:
		r.Verdict = VerdictFailed
	case r.Counts.Refused > 0 || r.Counts.Skipped > 0:
		r.Verdict = VerdictRefused
	default:
		r.Verdict = VerdictDone
	}
}

func (c *Counts) add(o ObjectResult) {
	switch o.Outcome {
	case OutcomeApplied:
		c.addApplied(o.Op)
	case OutcomeDeleted:
		c.Deleted++
	case OutcomeUnchanged:
		c.Unchanged++
	case OutcomeKept:
		c.Kept++
	case OutcomeFailed:
		c.Failed++
	case OutcomeRefused:
		c.Refused++
	case OutcomeSkipped:
		c.Skipped++
	case OutcomeLeft:
		c.Left++
	}
}

func (c *Counts) addApplied(op plan.Op) {
	switch op {
	case plan.OpCreate:
		c.Created++
	case plan.OpReplace:
		c.Replaced++
	case plan.OpAdopt:
		c.Updated++
		c.Adopted++
	default:
		c.Updated++
	}
}

// FindWritten returns the objects that a run has changed in the cluster.
func (r Result) FindWritten() map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, o := range r.Objects {
		if o.Written {
			out[o.Ref] = true
		}
	}
	return out
}
