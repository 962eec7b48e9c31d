// Package runtime runs applications. It downloads and loads their packages, runs their
// hooks, and applies and deletes their objects.
//
// # Flow
//
//	Update, Remove, the scheduler, hooks, drift, tasks ──events──► lifecycle.Machine ──► actions
//
//	Load      [Disable] ─ Download ─ Load ──► schedule.Put
//	Run       Configure ─ Enable ─ Run
//	Restore   Restore                        (in a sub-queue, while no run can succeed)
//	Suspend   Disable
//	Remove    Disable ─ Purge ─ Undeploy     (loaded)
//	          Uninstall ─ Undeploy           (not loaded)
//
// Each step is a task in the application's queue (package queue) and has its own file.
// Tasks use other packages only through the small interfaces in parts.go. Results are
// reported to status.Store.
//
//	app.go       state of one application
//	rules.go     passes events to the rules of package lifecycle, and performs their actions
//	events.go    the tasks of each action, and the decisions of the scheduler
//	task.go      code that all tasks share
//	hooks.go     runs one hook, and stores the result in its state (package hookstate)
//	hook_*.go    queues events and synchronizations, and publishes the states
//	*acts.go     lists the changes of hooks and applies, for the timeline and for the verdict of a guest
//	render_*.go  keeps the unmasked error of a rendering for the verdict of a guest
//	loops.go     records the writes of hooks and applies, and pauses loops (package loop)
//	disk.go      stores bundles, cleans up after killed processes
//	scratch.go   temporary directory of this process, cleans up those of killed ones
//	preflight.go finds releases of earlier processes
//	dump.go      the complete state for debugging
//
// # What it writes
//
// Directories below Options.Dir. It changes the cluster only through the interfaces in
// parts.go.
//
// # Invariants
//
//   - All tasks of an application run in its own queue, so a failing application doesn't
//     block others. Hooks for events have sub-queues. A binding runs in only one of them at a time.
//   - The conditions about hooks are computed from their states. Only publishHooks writes them.
//   - A task reads the settings, the maintenance mode and the platform values when it
//     starts. So one run covers several changes.
//   - A removal starts once. Remove reports it as done only when nothing is left. If this
//     process hasn't loaded the package, it does so for the removal, to run its hooks and
//     find orphaned objects. If loading fails, only the release is uninstalled.
//   - Scheduling starts only after the releases of earlier processes have been checked.
//     Only releases of this controller in the configured namespaces are considered.
//   - Everything committed to status.Store has been applied to the cluster.
//   - Errors of tasks are scrubbed of the package's secrets and the repository's
//     credentials before they are stored, logged or reported.
//   - Options.ShowsSecrets never unmasks the status, the log, the timeline or a recording.
//   - After Run returns, no task, hook or watch is running.
package runtime
