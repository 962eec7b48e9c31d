// Package debug gives access to the state of a running controller. The server answers
// queries about applications as JSON over HTTP, on a socket that only the user of the
// controller can open. The client sends such queries.
//
// Flow:
//
//	Provider (the runtime) ─► Server ── Unix socket ── Client ─► package report ─► printers
//	                            └ masks all secrets
//
// # Queries
//
//	GET /api/v1/packages/dump[?name=N]     all applications, or one
//	GET /api/v1/packages/render/N          objects, a stream of YAML documents
//	GET /api/v1/packages/snapshots/N       hook → binding → objects
//	GET /api/v1/packages/diff/N            what an apply would change: a report.Plan;
//	                                       ?version=V, ?settings=JSON, ?view=server
//	GET /api/v1/packages/logs/N            lines of the controller's log: report.Logs;
//	                                       ?after=N, ?since=TIME, ?last=N, ?wait=DURATION
//	GET /api/v1/packages/runs/N            report.RecordedRuns; ?run=NUMBER
//	GET /api/v1/queues/dump[?name=N]       N: the queue of the instance and its sub-queues
//	GET /api/v1/scheduler/dump[?name=N]    all nodes, or one
//	GET /api/v1/requirements/dump          unmet requirements by name
//
// All accept ?output=json (the default) or yaml, and ?secrets=show to turn off masking. N
// is NAMESPACE.INSTANCE, escaped like any part of a path. Paths, JSON fields and ?output
// are those of Deckhouse. Errors are plain text.
//
// # Invariants
//
//   - Only the user who runs the controller can send queries. The directory of the socket
//     has mode 0700 and the socket 0600. A directory that others can write to is refused.
//   - A stale socket, on which no process answers, is replaced. If a process answers, the
//     server doesn't start.
//   - Queries change nothing.
//   - These values are masked unless the query has ?secrets=show: fields that the schemas
//     of a package mark as secret, credentials of repositories, the data of Secrets, and
//     texts that contain such values. In a hook's snapshots of Secrets, every value is
//     masked.
//   - The client masks answers again (Guard), so it doesn't depend on the server.
//   - A query with an unknown name returns 404 and suggests similar names.
package debug
