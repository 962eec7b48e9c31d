// Package handover plans the changes in which new Pods take over from Pods that run now
// (docs/concepts/handover.md). It fills in plan.Handover, which package order turns into edges.
//
//	traffic.go        an Ingress, a route or a Service changes after its new target is ready
//	traffic_first.go  unless the new Pods may need that change
//	rivals.go         a departing workload is deleted before a new one takes its claim or host port
//	claims.go         which claims two workloads can't share
//	host_ports.go     which host ports they can't share
//
// # Invariants
//
//   - A plan in which no traffic moves, and no two templates name one claim or host port, causes no request.
//   - A missing right gives a note and no handover. Any other failed read is an error: of the plan for
//     rivals, and in plan.Handover.Unread for traffic.
//   - A new workload is refused if its rival isn't deleted first.
//   - The package only reads.
package handover
