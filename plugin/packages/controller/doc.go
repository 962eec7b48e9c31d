// Package controller reconciles the objects of application packages: repositories, package
// versions and Applications. It installs nothing itself: a Runtime does.
//
// # Data flow
//
//	PackageRepository ──► PackageRepositoryOperation ──scan──► ApplicationPackage,
//	                                                           ApplicationPackageVersion
//	Application ──► Desired ──► Runtime ──► status.Store ──Judge──► Application.status
//	Modules, versions, ConfigMap platform ──► ClusterInfo ──► Runtime
//
// Each kind has one reconciler, in its own file:
//
//	application.go           submits Applications to the Runtime, manages their finalizer
//	application_status.go    writes the status that status.Judge returns
//	package_version.go       loads the metadata of a version, lists the Applications that use it
//	package.go               lists the repositories and the users of a package
//	repository.go            decides when to scan a repository
//	operation.go             runs one scan
//	cluster_info.go          collects the facts that requirements are checked against
//
// Other files:
//
//	worker_limit.go          limits the workers per repository
//	definitions_restore.go   restores deleted CustomResourceDefinitions
//	metrics.go               exports which Applications are in maintenance
//	metrics_tasks.go         exports the pending tasks of each Application
//
// manager.go joins them in a controller-runtime manager with leader election, shared
// watches, health checks and metrics. The caller provides the Runtime.
//
// # Objects it writes
//
// The controller writes objects of the kinds in package api, their
// CustomResourceDefinitions, the leader's Lease and the namespace of that Lease. Only the
// Runtime writes the objects of applications.
//
// # Packages below
//
//	serve       joins the parts into a process
//	runtime     has a file for each task
//	queue       runs the tasks
//	lifecycle   the table of states and events
//	hookstate   the state of each hook and binding, and the conditions that follow from them
//	loop        finds and slows down hooks that trigger themselves
//	schedule    decides whether an application's requirements are met
//	update      the rules and windows for new versions
//	status      the conditions of an Application
//	admission   the webhook
//	debug       answers the questions of commands
//
// # Invariants
//
//   - An Application has its finalizer before anything is installed. The finalizer is
//     removed only after the Runtime has deleted everything.
//   - The Runtime receives Applications only while this process is the leader.
//   - An Application isn't submitted if its package, version or repository is missing. A condition
//     names the missing object. An installed version keeps running.
//   - Only repositories and the server's version and kinds are polled. Everything else is
//     watched, with one watch per kind.
//   - A slow repository doesn't block the others: few workers query the same repository at
//     a time, and each query has a timeout.
//   - A status that is too large for the server is written without its large parts.
//   - A status is written only if it changes. The status of an Application is written at
//     most a few times per second.
//   - Credentials of repositories never appear in a status or a log.
//   - The controller refuses to start in a cluster that runs Deckhouse.
//   - If an Application with automatic updates is restored without its status, its release has the installed version.
//   - If templates check for an API that doesn't answer, an unattended update waits. A user's update deletes nothing.
//   - If the version of a required component is unknown, installed applications keep running, and updates wait.
//   - If two runs of a hook write one object, the later started one wins, unless it uses JSONPatch or JQPatch.
package controller
