package lifecycle

// State is what the controller is doing for an application.
type State string

// The states.
const (
	// Unloaded: no version was requested from this process yet.
	Unloaded State = ""
	// Loading: a version is being downloaded and loaded, or waits for its requirements.
	Loading State = "Loading"
	// Preparing: a run checks the settings and starts the hooks. It hasn't read the values yet.
	Preparing State = "Preparing"
	// Applying: a run applies the objects, including the hooks before and after that.
	Applying State = "Applying"
	// Settled: the last run has succeeded.
	Settled State = "Settled"
	// Failed: an apply has just failed. Hooks may still react to its objects.
	Failed State = "Failed"
	// Blocked: a task of the run has failed, and is retried.
	Blocked State = "Blocked"
	// Suspended: the release is uninstalled, or being uninstalled.
	Suspended State = "Suspended"
	// Removing: the Application is being deleted.
	Removing State = "Removing"
)

// Event is something that happens to an application.
type Event string

// The events.
const (
	// NewVersion and NewSpec are changes of the spec. NewSpec needs no other bundle.
	NewVersion Event = "NewVersion"
	NewSpec    Event = "NewSpec"
	// NewSource: the address or the credentials of the repository have changed.
	NewSource Event = "NewSource"
	// NewValues: a hook has changed the values. Package loop delays this event in a loop.
	NewValues      Event = "NewValues"
	NewPlatform    Event = "NewPlatform"
	ObjectsMissing Event = "ObjectsMissing"
	// The scheduler's decisions. RequirementsMet also follows a new version of a required module.
	RequirementsMet   Event = "RequirementsMet"
	RequirementsUnmet Event = "RequirementsUnmet"
	// VersionWaits: the desired version isn't published, or it requires an unknown fact.
	VersionWaits Event = "VersionWaits"
	ApplyStarted Event = "ApplyStarted"
	// ApplyFailed is a failure after a revision was written. TaskFailed is any other failure.
	ApplyFailed  Event = "ApplyFailed"
	TaskFailed   Event = "TaskFailed"
	RunSucceeded Event = "RunSucceeded"
	// TimerExpired: the state has lasted for Machine.Timeout.
	TimerExpired Event = "TimerExpired"
	Deleted      Event = "Deleted"
)

// Action is what the runtime must do after an event.
type Action string

// The actions. Load, Run, Suspend and Remove cancel the tasks that are running.
const (
	None    Action = ""
	Load    Action = "Load"
	Run     Action = "Run"
	Suspend Action = "Suspend"
	Remove  Action = "Remove"
	// Restore creates the missing objects of the installed version from the release record.
	Restore Action = "Restore"
	// Complete tells the scheduler that the run has ended.
	Complete Action = "Complete"
	// postpone keeps the event until the state changes. Machine performs it itself.
	postpone Action = "postpone"
)

// rule is the reaction to an event in a state.
type rule struct {
	do   Action
	next State
}

// row has the rules of one state. A missing event changes nothing, usually because a run is ahead
// that reads the current state anyway.
type row map[Event]rule

// rules is the table of state and event. Machine.Handle is its only reader.
func rules() map[State]row {
	load := rule{Load, Loading}
	run := rule{Run, Preparing}
	suspend := rule{Suspend, Suspended}
	remove := rule{Remove, Removing}
	wait := rule{postpone, Applying}
	apply := rule{None, Applying}
	return map[State]row{
		Unloaded: {
			NewVersion: load, Deleted: remove,
			VersionWaits: {Restore, Unloaded}, ObjectsMissing: {Restore, Unloaded},
		},
		Loading: {
			NewVersion: load, NewSource: load, Deleted: remove,
			RequirementsMet: run, RequirementsUnmet: suspend,
			VersionWaits: {Restore, Loading}, ObjectsMissing: {Restore, Loading}, TaskFailed: {Restore, Loading},
		},
		Preparing: {
			NewVersion: load, NewSource: load, NewSpec: run, Deleted: remove,
			RequirementsUnmet: suspend,
			ApplyStarted:      apply, TaskFailed: {Restore, Blocked},
		},
		// Only a change of the spec or a deletion cancels an apply.
		Applying: {
			NewVersion: load, NewSource: wait, NewSpec: run, Deleted: remove,
			RequirementsMet: wait, RequirementsUnmet: wait, VersionWaits: wait,
			NewValues: wait, NewPlatform: wait,
			RunSucceeded: {Complete, Settled}, ApplyFailed: {Restore, Failed}, TaskFailed: {Restore, Blocked},
		},
		Settled: {
			NewVersion: load, NewSource: load, NewSpec: run, Deleted: remove,
			RequirementsMet: run, RequirementsUnmet: suspend,
			NewValues: run, NewPlatform: run, ObjectsMissing: run,
		},
		// New values wait for the retry. Otherwise the Pods of a failing migration would restart it.
		Failed: {
			NewVersion: load, NewSource: load, NewSpec: run, Deleted: remove,
			RequirementsMet: run, RequirementsUnmet: suspend,
			NewPlatform: run, ObjectsMissing: {Restore, Failed},
			ApplyStarted: apply, TimerExpired: {None, Blocked},
		},
		Blocked: {
			NewVersion: load, NewSource: load, NewSpec: run, Deleted: remove,
			RequirementsMet: run, RequirementsUnmet: suspend,
			NewValues: run, NewPlatform: run, ObjectsMissing: {Restore, Blocked},
			ApplyStarted: apply, TaskFailed: {Restore, Blocked},
		},
		Suspended: {
			NewVersion: load, NewSource: load, Deleted: remove,
			RequirementsMet: run,
		},
		Removing: {},
	}
}
