package wait

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
)

// ReportType says what has happened to a subject.
type ReportType string

// The reports about an open wait.
const (
	// Began is the start of a wait. Reopened withdraws an earlier success: the subject waits again, or fails.
	Began    ReportType = "began"
	Reopened ReportType = "reopened"
	// Waiting has a new Reason.
	Waiting ReportType = "waiting"
	// Advanced has the Progress of a subject.
	Advanced ReportType = "advanced"
	// Slow is sent once, if a subject still waits after a minute or shortly before its limit.
	Slow ReportType = "slow"
	// Note is a warning. Stuck is the warning of WarnIfStuck.
	Note  ReportType = "note"
	Stuck ReportType = "stuck"
	// Failing precedes Failed while the cause is read.
	Failing ReportType = "failing"
)

// The reports that end a wait.
const (
	// Ready has a warning as its Reason, or none.
	Ready ReportType = "ready"
	// Deleted is the end of a deletion.
	Deleted ReportType = "deleted"
	// Unconfirmed is a subject that is paused by its operator, or whose readiness can't be known.
	Unconfirmed ReportType = "unconfirmed"
	// Released isn't ready, and no run needs to wait for it.
	Released ReportType = "released"
	// Tolerated isn't ready, but that is no failure of this run.
	Tolerated ReportType = "tolerated"
	Failed    ReportType = "failed"
	// Left follows a Stop.
	Left ReportType = "left"
)

// The reports of a confirmation.
const (
	// Unstable says why a watched subject hasn't settled. Cleared follows if it does.
	Unstable ReportType = "doubted"
	Cleared  ReportType = "cleared"
	// Confirmed is the end of a confirmation. It has no ID.
	Confirmed ReportType = "confirmed"
)

// Report is news about a subject. Its texts are masked.
type Report struct {
	Type   ReportType
	ID     ID
	Reason string
	// Details are further lines: conditions, events, a part of a log. Summary can replace Reason and Details.
	Details, Summary []string
	// Differences may be set for a failed workload.
	Differences *facts.Differences
	// Restart has the arguments of kubectl that replace a failed Pod which is older than its restored settings, or nil.
	Restart []string
	// Err is the failed read behind Reason. It may be nil.
	Err      error
	Progress Progress
	// Live is the last state of the object, for Waiting and at the end of a wait. It may be nil, and isn't masked.
	Live *unstructured.Unstructured
	// IsStuck is set while the new Pods of the subject keep failing.
	IsStuck bool
	// HasFault is set if the subject or its Pods have a trouble, or if its last read has failed.
	HasFault bool
	// IsResumable is set for Began if the next run must continue an unfinished wait.
	IsResumable bool
	// IsProvisional is set for Waiting if only the metadata of the object was read so far.
	IsProvisional bool
	// IsSuspended is set for Ready if the subject is a Job that passes although it hasn't finished.
	IsSuspended bool
	// HasLog is set for Failed if the container in trouble has a log.
	HasLog bool
	// BrokenSince is set for Failed if the start of the trouble is known.
	BrokenSince time.Time
	// IsOverwritten is set for Failed if another user has overwritten the run's change of the Pod template.
	IsOverwritten bool
	// IsUnstarted is set for Failed if the planner has made the old Pod stop first, and the new one can't pull its image.
	IsUnstarted bool
	// LacksAddress is set for an Unconfirmed Gateway that clients may be unable to reach.
	LacksAddress bool
}
